"""Applies, changes and destroys the .tf files here with the OpenTofu and the AWS provider in HOLDFAST_OPENTOFU."""

import json
import os
import shutil
import subprocess
import tempfile
from pathlib import Path

import boto3
from support import ENDPOINT, TestCase, config, events, lambda_, mapping_state, scheduler, sns, unique_name

PROVIDER = "registry.terraform.io/hashicorp/aws"


class OpenTofu(TestCase):
    def test_plan_is_empty_after_each_apply(self) -> None:
        prefix = Path(os.environ["HOLDFAST_OPENTOFU"]).resolve()
        work = Path(self.enterContext(tempfile.TemporaryDirectory()))
        for file in Path(__file__).parent.glob("*.tf"):
            shutil.copy(file, work)
        # An override needs no tofu init, and saves hashing the provider's huge binary in every command.
        [provider] = prefix.glob(f"plugins/{PROVIDER}/*/*")
        override = f'dev_overrides {{ "{PROVIDER}" = "{provider}" }}'
        (work / "tofurc").write_text(f"provider_installation {{\n{override}\n}}\n")
        queue = self.create_queue(VisibilityTimeout="60")
        [function] = self.register_functions(1)
        watched = self.create_queue()
        target = self.create_queue(VisibilityTimeout="3600")
        cloudwatch = boto3.client("cloudwatch", endpoint_url=ENDPOINT, config=config)
        env = os.environ | {
            "GOGC": "400",  # Loading the provider's schema allocates heavily.
            "TF_CLI_CONFIG_FILE": str(work / "tofurc"),
            "TF_INPUT": "0",
            "TF_VAR_endpoint": ENDPOINT,
            "TF_VAR_queue_arn": queue.arn,
            "TF_VAR_function": function,
            "TF_VAR_watched_queue": watched.arn.split(":")[-1],
            "TF_VAR_topic_arn": sns.create_topic(Name=unique_name())["TopicArn"],
            "TF_VAR_target_arn": target.arn,
            "TF_VAR_dead_letter_arn": self.create_queue().arn,
        }

        def alarm_states() -> dict[str, str]:
            return {alarm["AlarmName"]: alarm["StateValue"] for alarm in cloudwatch.describe_alarms()["MetricAlarms"]}

        def check_deliveries(total: int, event: str, scheduled: str) -> None:
            entry = {"EventBusName": "shop", "Source": "shop", "DetailType": "order"}
            events.put_events(Entries=[entry | {"Detail": json.dumps({"total": total})}])
            self.eventually(lambda: target.attributes()["ApproximateNumberOfMessages"], "2")
            self.assertCountEqual([message["Body"] for message in target.receive()], [event, scheduled])

        def tofu(*arguments: str) -> None:
            command = [str(prefix / "bin/tofu"), *arguments, "-no-color"]
            result = subprocess.run(command, cwd=work, env=env, capture_output=True, text=True, timeout=600)
            self.assertEqual(result.returncode, 0, f"tofu {arguments[0]}:\n{result.stdout}{result.stderr}")

        tofu("fmt", "-check")
        tofu("apply", "-auto-approve")
        self.eventually(alarm_states, {"minimal": "INSUFFICIENT_DATA", "depth": "OK", "backlog": "OK"})
        watched.send("order")
        self.eventually(alarm_states, {"minimal": "INSUFFICIENT_DATA", "depth": "ALARM", "backlog": "ALARM"})
        tofu("plan", "-detailed-exitcode")
        [created] = lambda_.list_event_source_mappings(EventSourceArn=queue.arn)["EventSourceMappings"]
        self.assertEqual((created["State"], created["ScalingConfig"]), ("Enabled", {"MaximumConcurrency": 5}))
        check_deliveries(101, '{"total": 101}', "once")

        env["TF_VAR_changed"] = "true"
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
