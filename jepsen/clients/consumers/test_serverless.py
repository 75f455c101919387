"""Applies, changes and destroys serverless/ with OpenTofu, at a broker that enforces access."""

import json
import threading
import zipfile
from collections import Counter
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

import boto3
from support import ENDPOINT, Queue, TestCase, config, events, holdfast, lambda_, scheduler, sns
from tofu import Tofu

ACCOUNT = "000000000000"

iam = boto3.client("iam", endpoint_url=ENDPOINT, config=config)
logs = boto3.client("logs", endpoint_url=ENDPOINT, config=config)

# The name of the function and the event of each invocation.
invocations: list[tuple[str, str]] = []


class Handler(BaseHTTPRequestHandler):
    """Serves every function at /NAME. The function refund throws."""

    def do_POST(self) -> None:
        name = self.path.split("/")[1]
        invocations.append((name, self.rfile.read(int(self.headers["Content-Length"])).decode()))
        body = b'{"errorMessage":"card expired","errorType":"PaymentError"}' if name == "refund" else b"null"
        self.send_response(200)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def log_message(self, *_: object) -> None:
        pass


def resources() -> dict[str, object]:
    return {
        "roles": [role["RoleName"] for role in iam.list_roles()["Roles"]],
        "policies": iam.list_policies(Scope="Local")["Policies"],
        "providers": iam.list_open_id_connect_providers()["OpenIDConnectProviderList"],
        "functions": lambda_.list_functions()["Functions"],
        "mappings": lambda_.list_event_source_mappings()["EventSourceMappings"],
        "log groups": logs.describe_log_groups()["logGroups"],
        "topics": sns.list_topics()["Topics"],
        "subscriptions": sns.list_subscriptions()["Subscriptions"],
        "buses": [bus["Name"] for bus in events.list_event_buses()["EventBuses"]],
        "schedules": scheduler.list_schedules()["Schedules"],
    }


def create_deployer() -> str:
    statement = {"Effect": "Allow", "Action": "sts:AssumeRole", "Principal": {"AWS": ACCOUNT}}
    trust = json.dumps({"Version": "2012-10-17", "Statement": [statement]})
    role = iam.create_role(RoleName="deployer", AssumeRolePolicyDocument=trust)["Role"]
    iam.attach_role_policy(RoleName="deployer", PolicyArn="arn:aws:iam::aws:policy/AdministratorAccess")
    return str(role["Arn"])


class Serverless(TestCase):
    def setUp(self) -> None:
        server = self.enterContext(ThreadingHTTPServer(("127.0.0.1", 0), Handler))
        threading.Thread(target=server.serve_forever).start()
        self.addCleanup(server.shutdown)
        holdfast("function", "bind", "*", f"http://127.0.0.1:{server.server_port}/{{name}}")
        self.assertIn("enforce", holdfast("settings", "get", "access"))

    def check_deliveries(self, orders: Queue, failures: Queue, step: str, attempts: int) -> None:
        """Triggers each function with a message that contains step. The schedule has done so by itself."""
        orders.send(step)
        sns.publish(TopicArn=f"arn:aws:sns:us-east-1:{ACCOUNT}:shipped", Message=step)
        entry = {"EventBusName": "shop", "Source": "shop", "DetailType": "returned"}
        events.put_events(Entries=[entry | {"Detail": json.dumps({"step": step})}])
        self.eventually(
            lambda: (Counter(name for name, event in invocations if f'"{step}"' in event), orders.size()),
            ({"fulfil": 1, "notify": 1, "refund": attempts, "report": 1}, 0),
        )
        [message] = failures.receive(WaitTimeSeconds=20)
        record = json.loads(message["Body"])
        self.assertEqual(record["requestContext"]["approximateInvokeCount"], attempts)
        self.assertEqual(record["requestPayload"]["detail"], {"step": step})
        self.assertEqual(record["responsePayload"]["errorMessage"], "card expired")

    def test_application_is_applied_changed_and_destroyed(self) -> None:
        orders, failures = self.create_queue(), self.create_queue(VisibilityTimeout="3600")
        tofu = Tofu(
            self,
            Path(__file__).parent / "serverless",
            deployer_arn=create_deployer(),
            orders_queue_arn=orders.arn,
            failures_queue_arn=failures.arn,
        )
        before = resources()
        tofu("fmt", "-check")
        for step, attempts in ("created", 3), ("changed", 1):
            with zipfile.ZipFile(tofu.work / "app.zip", "w") as package:
                package.writestr("app.py", f"# {step}")
            tofu.env["TF_VAR_changed"] = json.dumps(step == "changed")
            tofu("apply", "-auto-approve")
            self.check_deliveries(orders, failures, step, attempts)
            tofu("plan", "-detailed-exitcode")

        tofu("destroy", "-auto-approve")
        self.assertEqual(resources(), before)
        with self.assertRaises(logs.exceptions.ResourceNotFoundException):
            logs.get_delivery_source(name="shop-errors")
        self.assertEqual(failures.size(), 2)
