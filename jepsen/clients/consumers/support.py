"""Clients and fixtures for the tests in this directory. run.sh starts the broker and sets the environment."""

import contextlib
import io
import json
import os
import subprocess
import time
import unittest
import uuid
from collections.abc import Callable
from dataclasses import dataclass
from typing import Any

import awscli.clidriver
import boto3
from botocore.config import Config

ENDPOINT = os.environ["AWS_ENDPOINT_URL"]

# Without retries, a server error fails the test.
config = Config(retries={"total_max_attempts": 1})
sqs = boto3.client("sqs", endpoint_url=ENDPOINT, config=config)
sns = boto3.client("sns", endpoint_url=ENDPOINT, config=config)
lambda_ = boto3.client("lambda", endpoint_url=ENDPOINT, config=config)
events = boto3.client("events", endpoint_url=ENDPOINT, config=config)
scheduler = boto3.client("scheduler", endpoint_url=ENDPOINT, config=config)


class CLIError(Exception):
    """The AWS CLI failed. The message is its error output."""


def aws(*arguments: str) -> dict[str, Any]:
    """Runs the AWS CLI and returns its parsed output. Calling its entry point saves starting Python each time."""
    with contextlib.redirect_stdout(io.StringIO()) as out, contextlib.redirect_stderr(io.StringIO()) as err:
        status = awscli.clidriver.create_clidriver().main(["--endpoint-url", ENDPOINT, "--output", "json", *arguments])
    if status != 0:
        raise CLIError(err.getvalue())
    return dict(json.loads(out.getvalue() or "{}"))


def holdfast(*arguments: str, stdin: str = "") -> str:
    result = subprocess.run([os.environ["HOLDFAST_BIN"], *arguments], input=stdin, capture_output=True, text=True)
    assert result.returncode == 0, result.stderr
    return result.stdout


def set_setting(name: str, value: str) -> None:
    holdfast("settings", "set", name, value)


def unique_name() -> str:
    return f"test-{uuid.uuid4().hex[:8]}"


def function_arn(name: str) -> str:
    return f"arn:aws:lambda:us-east-1:000000000000:function:{name}"


def mapping_state(mapping_id: str) -> str | None:
    """Returns None if the mapping does not exist."""
    try:
        return str(lambda_.get_event_source_mapping(UUID=mapping_id)["State"])
    except lambda_.exceptions.ResourceNotFoundException:
        return None


@dataclass
class Queue:
    url: str
    arn: str

    def attributes(self) -> dict[str, str]:
        return dict(sqs.get_queue_attributes(QueueUrl=self.url, AttributeNames=["All"])["Attributes"])

    def size(self) -> int:
        """Counts visible, in-flight and delayed messages."""
        return sum(int(n) for name, n in self.attributes().items() if name.startswith("ApproximateNumberOfMessages"))

    def send(self, body: str, **parameters: object) -> str:
        return str(sqs.send_message(QueueUrl=self.url, MessageBody=body, **parameters)["MessageId"])

    def receive(self, **parameters: object) -> list[Any]:
        response = sqs.receive_message(
            QueueUrl=self.url,
            MaxNumberOfMessages=10,
            MessageSystemAttributeNames=["All"],
            MessageAttributeNames=["All"],
            **parameters,
        )
        return list(response.get("Messages", []))


class TestCase(unittest.TestCase):
    maxDiff = None

    def eventually(self, get: Callable[[], object], want: object) -> None:
        deadline = time.monotonic() + 60
        while (got := get()) != want and time.monotonic() < deadline:
            time.sleep(0.05)
        self.assertEqual(got, want)

    def create_queue(self, fifo: bool = False, dead_letters: Queue | None = None, **attributes: str) -> Queue:
        """Creates a queue. With dead_letters, its maxReceiveCount is 1."""
        if fifo:
            attributes |= {"FifoQueue": "true", "ContentBasedDeduplication": "true"}
        if dead_letters:
            attributes["RedrivePolicy"] = json.dumps({"deadLetterTargetArn": dead_letters.arn, "maxReceiveCount": 1})
        url = sqs.create_queue(QueueName=unique_name() + (".fifo" if fifo else ""), Attributes=attributes)["QueueUrl"]
        self.addCleanup(sqs.delete_queue, QueueUrl=url)
        return Queue(url, sqs.get_queue_attributes(QueueUrl=url, AttributeNames=["QueueArn"])["Attributes"]["QueueArn"])

    def register_functions(self, count: int) -> list[str]:
        """Registers functions for tests that send no messages, so nothing calls them."""
        names = [unique_name() for _ in range(count)]
        set_setting("lambda", ",".join(f"{name}={ENDPOINT}/unused/{name}" for name in names))
        return names

    def create_mapping(self, queue: Queue, function: str, **parameters: object) -> str:
        created = lambda_.create_event_source_mapping(EventSourceArn=queue.arn, FunctionName=function, **parameters)
        self.addCleanup(self.delete_mapping, created["UUID"])
        return str(created["UUID"])

    def delete_mapping(self, mapping_id: str) -> None:
        self.eventually(lambda: mapping_state(mapping_id) in ("Enabled", "Disabled"), True)
        lambda_.delete_event_source_mapping(UUID=mapping_id)
        self.eventually(lambda: mapping_state(mapping_id), None)
