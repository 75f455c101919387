package schedulerapi

import (
	"cmp"

	"holdfast.internal/internal/httpapi/awsapi"
	"holdfast.internal/internal/httpapi/awsshape"
	"holdfast.internal/internal/services/eventbridge/scheduler"
)

func (in input) createGroup() (scheduler.CreateGroup, error) {
	tags, clientToken := in.Tags(), in.clientToken()
	key, err := in.subject()
	c := scheduler.CreateGroup{GroupKey: key.Group, Tags: tags, Token: in.token(clientToken, key, tags)}
	return c, cmp.Or(err, awsshape.CheckTags(tags, errValidation))
}

func createGroup(r *awsapi.Request) error {
	c, err := inputOf(r).createGroup()
	if err == nil {
		_, err = awsapi.Do[any](r, c)
		r.Out.Text("ScheduleGroupArn", c.ARN(r.Settings.ARNs()))
	}
	return err
}

func deleteGroup(r *awsapi.Request) error {
	in := inputOf(r)
	clientToken := in.clientToken()
	key, err := in.subject()
	if err == nil {
		_, err = awsapi.Do[any](r, scheduler.DeleteGroup{GroupKey: key.Group, Token: in.token(clientToken, key)})
	}
	return err
}

func readGroup(r *awsapi.Request) (scheduler.Group, error) {
	key, err := inputOf(r).subject()
	if err != nil {
		return scheduler.Group{}, err
	}
	return awsapi.Do[scheduler.Group](r, scheduler.GetGroup{GroupKey: key.Group})
}

func getGroup(r *awsapi.Request) error {
	g, err := readGroup(r)
	writeGroup(r, g)
	return err
}

func listGroups(r *awsapi.Request) error {
	in := inputOf(r)
	c := scheduler.ListGroups{Account: in.account, Prefix: in.nameMember("NamePrefix")}
	if c.From, c.Limit = in.page(); in.Err() != nil {
		return in.Err()
	}
	page, err := awsapi.Do[scheduler.GroupPage](r, c)
	awsshape.WriteList(awsshape.Write(r), "ScheduleGroups", page.Groups, func(g scheduler.Group) { writeGroup(r, g) })
	writeNextToken(r, page.Next)
	return err
}

func writeGroup(r *awsapi.Request, g scheduler.Group) {
	out := awsshape.Write(r)
	out.Text("Arn", g.ARN(r.Settings.ARNs()))
	out.Text("Name", g.Name)
	out.Text("State", choose(g.Deleting, "DELETING", "ACTIVE"))
	writeTime(out, "CreationDate", g.Created)
	writeTime(out, "LastModificationDate", g.Modified)
}

func tagResource(r *awsapi.Request) error {
	in := inputOf(r)
	in.Require("Tags")
	return changeTags(r, in, scheduler.TagGroup{Set: in.Tags()})
}

// untagResource accepts a request without TagKeys, which is how SDKs send an empty list.
func untagResource(r *awsapi.Request) error {
	in := inputOf(r)
	return changeTags(r, in, scheduler.TagGroup{Remove: in.TagKeys()})
}

func changeTags(r *awsapi.Request, in input, c scheduler.TagGroup) error {
	key, err := in.subject()
	if err = cmp.Or(err, awsshape.CheckTags(c.Set, errValidation)); err == nil {
		c.GroupKey = key.Group
		_, err = awsapi.Do[any](r, c)
	}
	return err
}

func listTags(r *awsapi.Request) error {
	g, err := readGroup(r)
	awsshape.Write(r).Tags(g.Tags)
	return err
}
