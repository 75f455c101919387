"""Routes events through a bus and fires a schedule, with boto3 and the AWS CLI."""

import json
from datetime import UTC, datetime
from typing import Any

from support import CLIError, Queue, TestCase, aws, events, scheduler, unique_name

ROLE = "arn:aws:iam::000000000000:role/unused"
PATTERN = json.dumps({"source": ["shop"], "detail": {"total": [{"numeric": [">", 100]}]}})
PAST = "at(2020-01-01T00:00:00)"  # fires at once
INPUT = "Grüße <&> 1"


def order(bus: str, total: int) -> dict[str, Any]:
    return {"EventBusName": bus, "Source": "shop", "DetailType": "order", "Detail": json.dumps({"total": total})}


class Buses(TestCase):
    def only_body(self, queue: Queue) -> str:
        self.eventually(queue.size, 1)
        [message] = queue.receive()
        return str(message["Body"])

    def test_boto3_event_reaches_the_queue(self) -> None:
        queue, bus = self.create_queue(), unique_name()
        events.create_event_bus(Name=bus)
        with self.assertRaises(events.exceptions.ResourceAlreadyExistsException):
            events.create_event_bus(Name=bus)
        with self.assertRaises(events.exceptions.InvalidEventPatternException):
            events.put_rule(EventBusName=bus, Name="large", EventPattern='{"source": "shop"}')
        events.put_rule(EventBusName=bus, Name="large", EventPattern=PATTERN)
        events.put_targets(EventBusName=bus, Rule="large", Targets=[{"Id": "queue", "Arn": queue.arn}])

        large = order(bus, 101) | {"Time": datetime(2030, 1, 31, 9, 0, 0, 500_000, UTC), "Resources": ["till"]}
        put = events.put_events(Entries=[order(bus, 100), large, order(bus, 102) | {"Detail": "[]"}])
        self.assertEqual((put["FailedEntryCount"], put["Entries"][2]["ErrorCode"]), (1, "MalformedDetail"))
        self.assertEqual(
            json.loads(self.only_body(queue)),
            {
                "version": "0",
                "id": put["Entries"][1]["EventId"],
                "detail-type": "order",
                "source": "shop",
                "account": "000000000000",
                "time": "2030-01-31T09:00:00Z",
                "region": "us-east-1",
                "resources": ["till"],
                "detail": {"total": 101},
            },
        )

    def test_boto3_schedule_sends_its_input_and_deletes_itself(self) -> None:
        queue, group = self.create_queue(), unique_name()
        scheduler.create_schedule_group(Name=group)
        scheduler.create_schedule(
            GroupName=group,
            Name="once",
            ScheduleExpression=PAST,
            ActionAfterCompletion="DELETE",
            FlexibleTimeWindow={"Mode": "OFF"},
            Target={"Arn": queue.arn, "RoleArn": ROLE, "Input": INPUT},
        )
        self.assertEqual(self.only_body(queue), INPUT)
        self.eventually(lambda: scheduler.list_schedules(GroupName=group)["Schedules"], [])
        with self.assertRaises(scheduler.exceptions.ResourceNotFoundException):
            scheduler.get_schedule(GroupName=group, Name="once")

    def test_cli_event_reaches_the_queue(self) -> None:
        queue, bus = self.create_queue(), unique_name()
        aws("events", "create-event-bus", "--name", bus)
        aws("events", "put-rule", "--event-bus-name", bus, "--name=large", "--event-pattern", PATTERN)
        aws("events", "put-targets", "--event-bus-name", bus, "--rule=large", f"--targets=Id=queue,Arn={queue.arn}")
        put = aws("events", "put-events", "--entries", json.dumps([order(bus, 101)]))
        self.assertEqual(json.loads(self.only_body(queue))["id"], put["Entries"][0]["EventId"])
        with self.assertRaisesRegex(CLIError, "ValidationException.*not supported by Holdfast"):
            aws("events", "list-archives")

    def test_cli_schedule_sends_its_input(self) -> None:
        queue = self.create_queue()
        target = json.dumps({"Arn": queue.arn, "RoleArn": ROLE, "Input": INPUT})
        options = [f"--name={unique_name()}", f"--schedule-expression={PAST}", "--flexible-time-window=Mode=OFF"]
        aws("scheduler", "create-schedule", *options, "--target", target)
        self.assertEqual(self.only_body(queue), INPUT)
