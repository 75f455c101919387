"""boto3 as a client of check.sh."""

import os
import sys

import boto3


def main() -> None:
    endpoint = os.environ["AWS_ENDPOINT_URL"]
    sqs = boto3.client("sqs", endpoint_url=endpoint)
    sns = boto3.client("sns", endpoint_url=endpoint)
    if sys.argv[1:] == ["presign"]:
        print(sns.generate_presigned_url("list_topics", HttpMethod="GET"))
        return
    sqs.create_queue(QueueName="boto3", tags={"text": "ä + b"})
    sns.create_topic(Name="boto3", Tags=[{"Key": "text", "Value": "ä + b"}])


if __name__ == "__main__":
    main()
