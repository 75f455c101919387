"""Gets credentials for boto3 from a token file, as a Kubernetes pod does."""

import base64
import json
import os
import subprocess
import tempfile
import time
import unittest
from pathlib import Path
from typing import Any
from unittest import mock

import boto3
from botocore.awsrequest import AWSPreparedRequest
from botocore.exceptions import ClientError
from support import ENDPOINT, config, holdfast, set_setting

PROVIDER = "kubernetes.default.svc.cluster.local"
SUBJECT = "system:serviceaccount:shop:orders"


def encode(data: bytes) -> str:
    return base64.urlsafe_b64encode(data).decode().rstrip("=")


def openssl(*arguments: str, stdin: bytes = b"") -> bytes:
    return subprocess.run(["openssl", *arguments], input=stdin, capture_output=True, check=True).stdout


def stay_local(request: AWSPreparedRequest, **_: object) -> None:
    """Keeps the token from being sent to AWS, should boto3 ignore AWS_ENDPOINT_URL_STS."""
    assert request.url.startswith(ENDPOINT + "/"), request.url


class WebIdentity(unittest.TestCase):
    def setUp(self) -> None:
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.key = str(self.folder / "key.pem")
        openssl("genrsa", "-out", self.key, "2048")
        modulus = bytes.fromhex(openssl("rsa", "-in", self.key, "-noout", "-modulus").decode().partition("=")[2])
        key = {"use": "sig", "kty": "RSA", "kid": "k1", "alg": "RS256", "n": encode(modulus), "e": "AQAB"}
        keys = self.folder / "jwks.json"
        keys.write_text(json.dumps({"keys": [key]}) + "\r\n", encoding="utf-16")  # as Windows PowerShell saves it

        iam = boto3.client("iam", endpoint_url=ENDPOINT, config=config)
        created = iam.create_open_id_connect_provider(Url=f"https://{PROVIDER}", ClientIDList=["sts.amazonaws.com"])
        holdfast("oidc", "set-keys", f"https://{PROVIDER}", str(keys))
        statement = {
            "Effect": "Allow",
            "Action": "sts:AssumeRoleWithWebIdentity",
            "Principal": {"Federated": created["OpenIDConnectProviderArn"]},
            "Condition": {"StringEquals": {f"{PROVIDER}:sub": SUBJECT}},
        }
        trust = json.dumps({"Version": "2012-10-17", "Statement": [statement]})
        self.role = iam.create_role(RoleName="orders", AssumeRolePolicyDocument=trust)["Role"]["Arn"]
        iam.attach_role_policy(RoleName="orders", PolicyArn="arn:aws:iam::aws:policy/AmazonSQSFullAccess")
        holdfast("user", "add", "admin", "--policy", "AdministratorAccess", "--key")
        set_setting("access", "enforce")

    def create_queue(self, **changes: object) -> Any:  # noqa: ANN401
        """Calls SQS with only the environment of a pod whose token has the changed claims."""
        now = int(time.time())
        claims = {"iss": f"https://{PROVIDER}", "sub": SUBJECT, "aud": ["sts.amazonaws.com"], "exp": now + 600}
        header = {"alg": "RS256", "kid": "k1"}
        signed = ".".join(encode(json.dumps(part).encode()) for part in (header, claims | changes))
        token = self.folder / "token"
        token.write_text(signed + "." + encode(openssl("dgst", "-sha256", "-sign", self.key, stdin=signed.encode())))
        pod = {"AWS_ROLE_ARN": self.role, "AWS_WEB_IDENTITY_TOKEN_FILE": str(token), "AWS_ENDPOINT_URL_STS": ENDPOINT}
        with mock.patch.dict(os.environ, pod):
            for name in ("AWS_ACCESS_KEY_ID", "AWS_SECRET_ACCESS_KEY", "AWS_ENDPOINT_URL"):
                del os.environ[name]
            session = boto3.Session()
            session.events.register("before-send", stay_local)
            return session.client("sqs", endpoint_url=ENDPOINT, config=config).create_queue(QueueName="orders")

    def test_only_the_trusted_service_account_gets_credentials(self) -> None:
        self.assertIn("/orders", self.create_queue()["QueueUrl"])
        with self.assertRaisesRegex(ClientError, "AccessDenied.*AssumeRoleWithWebIdentity"):
            self.create_queue(sub="system:serviceaccount:shop:default")
        with self.assertRaisesRegex(ClientError, "ExpiredTokenException"):
            self.create_queue(exp=1)
        self.assertRegex(holdfast("oidc", "list"), f"https://{PROVIDER} +sts.amazonaws.com +stored: k1")
        holdfast("oidc", "remove-keys", f"https://{PROVIDER}")
        self.assertIn("by discovery", holdfast("oidc", "list"))
