"""Manages alarms. Their metrics have no data, so evaluations do not change the states that the tests set."""

import hashlib
import json
import time

from fixtures import CBOR, QUERY, TestCase, content, dimensions, query
from support import aws, sns, unique_name

ARN = "arn:aws:cloudwatch:us-east-1:000000000000:alarm:"
TIMESTAMPS = ["AlarmConfigurationUpdatedTimestamp", "StateTransitionedTimestamp", "StateUpdatedTimestamp"]


class Alarms(TestCase):
    def set_state(self, name: str, state: str, reason: str = "a test") -> None:
        self.cloudwatch.set_alarm_state(AlarmName=name, StateValue=state, StateReason=reason)

    def names(self, **filters: object) -> list[str]:
        return [alarm["AlarmName"] for alarm in self.cloudwatch.describe_alarms(**filters)["MetricAlarms"]]

    def test_minimal_alarm(self) -> None:
        before = time.time()
        name = self.put_alarm(AlarmName=f"{unique_name()}: <a/b> & c")
        alarm = self.describe(name)
        for member in TIMESTAMPS:
            self.assertTrue(before - 5 < alarm.pop(member).timestamp() < time.time() + 5, member)
        self.assertEqual(
            alarm,
            self.metric()
            | {
                "ActionsEnabled": True,
                "AlarmActions": [],
                "AlarmArn": ARN + name,
                "AlarmName": name,
                "ComparisonOperator": "GreaterThanThreshold",
                "EvaluationPeriods": 1,
                "InsufficientDataActions": [],
                "OKActions": [],
                "Period": 60,
                "StateReason": "Unchecked: Initial alarm creation",
                "StateValue": "INSUFFICIENT_DATA",
                "Statistic": "Sum",
                "Threshold": 3,
            },
        )

    def test_put_replaces_the_configuration_and_keeps_the_state(self) -> None:
        topic = self.create_inbox().topic
        members = {
            "ActionsEnabled": False,
            "AlarmActions": [topic],
            "AlarmDescription": "Überfällig <&>\n",
            "ComparisonOperator": "LessThanOrEqualToThreshold",
            "DatapointsToAlarm": 2,
            "Dimensions": dimensions(a="1", b="2"),
            "EvaluationPeriods": 3,
            "InsufficientDataActions": [topic],
            "OKActions": [topic],
            "Period": 300,
            "Statistic": "Average",
            "Threshold": -0.1,
            "TreatMissingData": "ignore",
            "Unit": "Count/Second",
        }
        name = self.put_alarm(**members)
        alarm = self.describe(name)
        self.assertEqual({member: alarm.get(member) for member in members}, members)

        self.set_state(name, "ALARM")
        self.put_alarm(AlarmName=name, TreatMissingData="ignore")
        alarm = self.describe(name)
        self.assertEqual((alarm["StateValue"], alarm["AlarmActions"], alarm["ActionsEnabled"]), ("ALARM", [], True))
        self.assertEqual(alarm.keys() & {"AlarmDescription", "DatapointsToAlarm", "Unit"}, set())
        self.assertEqual(len(self.history(name, "ConfigurationUpdate")), 2)

    def test_metric_math_is_returned_as_sent(self) -> None:
        metrics = [
            {"Id": "e", "Expression": "m1 / m2", "Label": "Ratio", "ReturnData": True},
            query("m1", self.metric("a", Shop="north"), Unit="Count") | {"ReturnData": False},
            query("m2", self.metric("b"), "Maximum") | {"ReturnData": False},
        ]
        alarm = self.describe(self.put_alarm(Metrics=metrics))
        self.assertEqual(alarm["Metrics"], metrics)
        self.assertEqual(alarm.keys() & {"MetricName", "Namespace", "Period", "Statistic"}, set())

    def test_invalid_alarms_are_not_stored(self) -> None:
        name = unique_name()
        cases: list[tuple[dict[str, object], str]] = [
            ({"Statistic": None, "ExtendedStatistic": "p99"}, "ExtendedStatistic"),
            ({"Threshold": None, "ThresholdMetricId": "band"}, "ThresholdMetricId"),
            ({"ComparisonOperator": "GreaterThanUpperThreshold"}, "GreaterThanUpperThreshold"),
            ({"DatapointsToAlarm": 2}, "DatapointsToAlarm"),
            ({"Period": 90}, "multiple of 60"),
            ({"Period": 3600, "EvaluationPeriods": 25}, "Period"),
            ({"TreatMissingData": "sometimes"}, "sometimes"),
        ]
        for members, message in cases:
            with self.subTest(members), self.fails("ValidationError", message):
                self.put_alarm(AlarmName=name, **members)
        with self.assertRaisesRegex(self.cloudwatch.exceptions.ClientError, "PutCompositeAlarm"):
            self.cloudwatch.put_composite_alarm(AlarmName=name, AlarmRule="TRUE")
        response = self.cloudwatch.describe_alarms(AlarmNames=[name])
        self.assertEqual(response.pop("LogAlarms", []), [])  # older versions of botocore do not know this member
        self.assertEqual(content(response), {"CompositeAlarms": [], "MetricAlarms": []})

    def test_filters_and_pages(self) -> None:
        prefix, topic = unique_name(), self.create_inbox().topic
        c = self.put_alarm(AlarmName=prefix + "c", Dimensions=dimensions(Shop="north"))
        b = self.put_alarm(AlarmName=prefix + "b", OKActions=[topic], Statistic="Maximum")
        a = self.put_alarm(AlarmName=prefix + "a", TreatMissingData="ignore")
        self.set_state(a, "ALARM")
        self.assertEqual(self.names(AlarmNames=[b, "absent"]), [b])
        self.assertEqual(self.names(AlarmNamePrefix=prefix, StateValue="ALARM"), [a])
        self.assertEqual(self.names(ActionPrefix=topic), [b])
        self.assertEqual(self.names(AlarmNamePrefix=prefix, AlarmTypes=["CompositeAlarm"]), [])
        pages = self.cloudwatch.get_paginator("describe_alarms").paginate(
            AlarmNamePrefix=prefix, PaginationConfig={"PageSize": 2}
        )
        self.assertEqual([[alarm["AlarmName"] for alarm in page["MetricAlarms"]] for page in pages], [[a, b], [c]])

        for filters, want in [(self.metric(Shop="north"), c), (self.metric() | {"Statistic": "Maximum"}, b)]:
            response = self.cloudwatch.describe_alarms_for_metric(**filters)
            self.assertEqual(content(response), {"MetricAlarms": [self.describe(want)]})

    def test_delete_skips_unknown_names_and_keeps_the_history(self) -> None:
        name = self.put_alarm()
        self.cloudwatch.delete_alarms(AlarmNames=["absent", name])
        self.assertEqual(self.names(AlarmNames=[name]), [])
        self.assertEqual(len(self.history(name, "ConfigurationUpdate")), 2)

    def test_tags(self) -> None:
        name = self.put_alarm(Tags=[{"Key": "a", "Value": "1"}, {"Key": "b", "Value": ""}])

        def tags() -> dict[str, str]:
            return {
                t["Key"]: t["Value"] for t in self.cloudwatch.list_tags_for_resource(ResourceARN=ARN + name)["Tags"]
            }

        self.put_alarm(AlarmName=name, Tags=[{"Key": "ignored", "Value": "1"}])
        self.assertEqual(tags(), {"a": "1", "b": ""})
        self.cloudwatch.tag_resource(ResourceARN=ARN + name, Tags=[{"Key": "b", "Value": "two words"}])
        self.cloudwatch.untag_resource(ResourceARN=ARN + name, TagKeys=["a"])
        self.assertEqual(tags(), {"b": "two words"})
        self.cloudwatch.delete_alarms(AlarmNames=[name])
        self.assertEqual(tags(), {})

    def test_setting_the_state_notifies_once(self) -> None:
        inbox = self.create_inbox()
        name = self.put_alarm(AlarmActions=[inbox.topic], TreatMissingData="ignore")
        self.set_state(name, "ALARM", "first")
        self.assertEqual(inbox.next()["NewStateReason"], "first")
        alarm = self.describe(name)
        self.set_state(name, "ALARM", "second")
        self.assertEqual((self.describe(name), inbox.take()), (alarm, []))

        self.set_state(name, "OK", "third")
        newer, older = self.history(name, "StateUpdate")
        self.assertEqual(older["HistorySummary"], "Alarm updated from INSUFFICIENT_DATA to ALARM")
        self.assertEqual(
            json.loads(newer["HistoryData"]),
            {
                "version": "1.0",
                "oldState": {"stateValue": "ALARM", "stateReason": "first"},
                "newState": {"stateValue": "OK", "stateReason": "third"},
            },
        )
        pages = self.cloudwatch.get_paginator("describe_alarm_history").paginate(
            AlarmName=name, ScanBy="TimestampAscending", PaginationConfig={"PageSize": 3}
        )
        self.assertEqual(
            [[item["HistoryItemType"] for item in page["AlarmHistoryItems"]] for page in pages],
            [["ConfigurationUpdate", "StateUpdate", "Action"], ["StateUpdate"]],
        )

    def test_invalid_state_changes(self) -> None:
        with self.assertRaises(self.cloudwatch.exceptions.ResourceNotFound) as raised:
            self.set_state("absent", "OK")
        self.assertEqual(raised.exception.response["ResponseMetadata"]["HTTPStatusCode"], 404)
        with self.fails("ValidationError", "Member must satisfy enum value set: [INSUFFICIENT_DATA, ALARM, OK]"):
            self.set_state(self.put_alarm(), "INVALID")

    def test_disabled_actions_are_not_made_up_for(self) -> None:
        inbox = self.create_inbox()
        name = self.put_alarm(AlarmActions=[inbox.topic], OKActions=[inbox.topic], TreatMissingData="ignore")
        self.cloudwatch.disable_alarm_actions(AlarmNames=[name])
        self.set_state(name, "ALARM")
        self.cloudwatch.enable_alarm_actions(AlarmNames=[name])
        self.set_state(name, "OK")
        message = inbox.next()
        self.assertEqual((message["OldStateValue"], message["NewStateValue"]), ("ALARM", "OK"))

    def test_fifo_topic_and_long_subject(self) -> None:
        inbox = self.create_inbox(fifo=True)
        name = self.put_alarm(AlarmName=unique_name().ljust(255, "x"), AlarmActions=[inbox.topic])
        self.set_state(name, "ALARM")
        [message] = inbox.queue.receive(WaitTimeSeconds=20)
        self.assertEqual(message["Attributes"]["MessageGroupId"], hashlib.sha256((ARN + name).encode()).hexdigest())
        subject = json.loads(message["Body"])["Subject"]
        self.assertEqual(len(subject), 100)
        self.assertRegex(subject, r'^ALARM: "test-\w+\.\.\." in US East \(N\. Virginia\)$')

    def test_deleted_topic_fails_the_action_but_not_the_transition(self) -> None:
        topic = self.create_inbox().topic
        name = self.put_alarm(AlarmActions=[topic], TreatMissingData="ignore")
        sns.delete_topic(TopicArn=topic)
        self.set_state(name, "ALARM")
        self.assertEqual(self.describe(name)["StateValue"], "ALARM")
        [item] = self.history(name, "Action")
        self.assertIn(f"Failed to execute action {topic}", item["HistorySummary"])


class AlarmsInCBOR(Alarms):
    protocol = CBOR


class AlarmsInQuery(Alarms):
    protocol = QUERY


class CommandLine(TestCase):
    def test_cli_sets_the_state(self) -> None:
        name = self.put_alarm(TreatMissingData="ignore")
        aws("cloudwatch", "set-alarm-state", f"--alarm-name={name}", "--state-value=ALARM", "--state-reason=a test")
        [alarm] = aws("cloudwatch", "describe-alarms", "--alarm-names", name)["MetricAlarms"]
        self.assertEqual((alarm["StateValue"], alarm["Threshold"]), ("ALARM", 3))
