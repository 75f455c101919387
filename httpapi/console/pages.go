package console

import (
	"slices"

	"holdfast.internal/trouble"
)

// page is a route below /console/. It requires sign-in if the admin port requires authentication.
type page struct {
	pattern string
	serve   func(*request) error // must write nothing if it fails, since the error is rendered as a page
}

func pages() []page {
	return slices.Concat(corePages(), busPages(), schedulePages(), alarmPages(), functionPages(), topicDeletionPages())
}

// withForm returns the two routes of a page that shows a form and handles its submission.
func withForm(path string, serve func(*request) error) []page {
	return []page{{"GET " + path, serve}, {"POST " + path, serve}}
}

func corePages() []page {
	return []page{
		{"GET /{$}", overviewPage},
		{"GET /findings", findingsPage},
		{"GET /map", mapPage},
		{"GET /cluster", clusterPage},

		{"GET /queues/create", createQueue},
		{"POST /queues/create", createQueue},
		{"GET /queues/{account}/{name}/edit", editQueue},
		{"POST /queues/{account}/{name}/edit", editQueue},
		{"GET /queues/{account}/{name}/saved", savedPage(trouble.QueueSubject)},
		{"GET /topics/create", createTopic},
		{"POST /topics/create", createTopic},
		{"GET /topics/{account}/{name}/edit", editTopic},
		{"POST /topics/{account}/{name}/edit", editTopic},
		{"GET /topics/{account}/{name}/saved", savedPage(trouble.TopicSubject)},
		{"GET /topics/{account}/{name}/subscribe", createSubscription},
		{"POST /topics/{account}/{name}/subscribe", createSubscription},
		{"GET /topics/{account}/{name}/subscriptions/{id}/edit", editSubscription},
		{"POST /topics/{account}/{name}/subscriptions/{id}/edit", editSubscription},
		{"GET /topics/{account}/{name}/subscriptions/{id}/redrive", subscriptionRedrivePage},
		{"POST /topics/{account}/{name}/subscriptions/{id}/redrive", subscriptionRedrivePage},

		{"GET /queues/{account}/{name}/send", sendPage},
		{"POST /queues/{account}/{name}/send", submitSend},
		{"GET /queues/{account}/{name}/move", movingBack.page},
		{"POST /queues/{account}/{name}/move", movingBack.submit},
		{"GET /queues/{account}/{name}/discard", discarding.page},
		{"POST /queues/{account}/{name}/discard", discarding.submit},
		{"GET /queues/{account}/{name}/redrive", redrivePage},
		{"POST /queues/{account}/{name}/redrive", submitRedrive},
		{"GET /queues/{account}/{name}/pause", pausePage},
		{"POST /queues/{account}/{name}/pause", submitPause},
		{"GET /queues/{account}/{name}/resume", resumePage},
		{"POST /queues/{account}/{name}/resume", submitResume},
		{"GET /queues/{account}/{name}/parked", parkedPage},
		{"POST /queues/{account}/{name}/parked", submitPark},
		{"GET /queues/{account}/{name}/unpark", unparkPage},
		{"POST /queues/{account}/{name}/unpark", submitUnpark},
		{"GET /queues/{account}/{name}/purge", purging.page},
		{"POST /queues/{account}/{name}/purge", purging.submit},
		{"GET /queues/{account}/{name}/delete", queueDeletion.page},
		{"POST /queues/{account}/{name}/delete", queueDeletion.submit},
		{"GET /queues/{account}/{name}/done", outcomePage},
		{"GET /queues/{account}/{name}/messages/{id}/decoded", decodedFile},

		{"GET /search", searchPage},
		{"GET /queues", queuesPage},
		{"GET /queues/{account}/{name}", queuePage},
		{"GET /queues/{account}/{name}/tail", tailPage},
		{"GET /queues/{account}/{name}/tail/events", tailEvents},
		{"GET /queues/{account}/{name}/messages/{id}", messagePage},
		{"GET /queues/{account}/{name}/messages/{id}/body", messageDownload},
		{"GET /queues/{account}/{name}/messages/{id}/command", messageCommand},
		{"GET /messages/{id}", timelinePage},
		{"GET /topics", topicsPage},
		{"GET /topics/{account}/{name}", topicPage},
		{"GET /topics/{account}/{name}/deliveries", deliveriesPage},
		{"GET /topics/{account}/{name}/match", dryRunPage},
		{"POST /topics/{account}/{name}/match", dryRunPage},
		{"GET /topics/{account}/{name}/publish", publishPage},
		{"POST /topics/{account}/{name}/publish", publishOne},
	}
}
