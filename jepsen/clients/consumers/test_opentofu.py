"""Applies, changes and destroys the .tf files here with OpenTofu."""

import json
from pathlib import Path

import boto3
from support import ENDPOINT, TestCase, config, events, lambda_, mapping_state, scheduler, sns, unique_name
from tofu import Tofu


class OpenTofu(TestCase):
    def test_plan_is_empty_after_each_apply(self) -> None:
        queue = self.create_queue(VisibilityTimeout="60")
        [function] = self.register_functions(1)
        watched = self.create_queue()
        target = self.create_queue(VisibilityTimeout="3600")
        cloudwatch = boto3.client("cloudwatch", endpoint_url=ENDPOINT, config=config)
        tofu = Tofu(
            self,
            Path(__file__).parent,
            queue_arn=queue.arn,
            function=function,
            watched_queue=watched.arn.split(":")[-1],
            topic_arn=sns.create_topic(Name=unique_name())["TopicArn"],
            target_arn=target.arn,
            dead_letter_arn=self.create_queue().arn,
        )

        def alarm_states() -> dict[str, str]:
            return {alarm["AlarmName"]: alarm["StateValue"] for alarm in cloudwatch.describe_alarms()["MetricAlarms"]}

        def check_deliveries(total: int, event: str, scheduled: str) -> None:
            entry = {"EventBusName": "shop", "Source": "shop", "DetailType": "order"}
            events.put_events(Entries=[entry | {"Detail": json.dumps({"total": total})}])
            self.eventually(lambda: target.attributes()["ApproximateNumberOfMessages"], "2")
            self.assertCountEqual([message["Body"] for message in target.receive()], [event, scheduled])

        tofu("fmt", "-check")
        tofu("apply", "-auto-approve")
        self.eventually(alarm_states, {"minimal": "INSUFFICIENT_DATA", "depth": "OK", "backlog": "OK"})
        watched.send("order")
        self.eventually(alarm_states, {"minimal": "INSUFFICIENT_DATA", "depth": "ALARM", "backlog": "ALARM"})
        tofu("plan", "-detailed-exitcode")
        [created] = lambda_.list_event_source_mappings(EventSourceArn=queue.arn)["EventSourceMappings"]
        self.assertEqual((created["State"], created["ScalingConfig"]), ("Enabled", {"MaximumConcurrency": 5}))
        check_deliveries(101, '{"total": 101}', "once")

        tofu.env["TF_VAR_changed"] = "true"
        tofu("apply", "-auto-approve")
        tofu("plan", "-detailed-exitcode")
        changed = lambda_.get_event_source_mapping(UUID=created["UUID"])
        self.assertEqual((changed["State"], changed["BatchSize"]), ("Disabled", 100))
        self.eventually(alarm_states, {"minimal": "INSUFFICIENT_DATA", "depth": "OK", "backlog": "OK"})
        check_deliveries(11, '{"changed": 11}', "monthly")

        tofu("destroy", "-auto-approve")
        self.assertIsNone(mapping_state(created["UUID"]))
        self.assertEqual(alarm_states(), {})
        self.assertEqual([bus["Name"] for bus in events.list_event_buses()["EventBuses"]], ["default"])
        self.assertEqual(events.list_rules()["Rules"], [])
        self.assertEqual([group["Name"] for group in scheduler.list_schedule_groups()["ScheduleGroups"]], ["default"])
