// The SDK for JavaScript as a client of check.sh.
import { CreateTopicCommand, SNSClient } from "@aws-sdk/client-sns";
import { CreateQueueCommand, SQSClient } from "@aws-sdk/client-sqs";

const url = new URL(process.env.AWS_ENDPOINT_URL ?? "");
const sqs = new SQSClient({ endpoint: url.origin });
const sns = new SNSClient({ endpoint: url.origin });

if (process.argv[2] === "presign") {
  const signer = /** @type {import("@smithy/signature-v4").SignatureV4} */ (await sns.config.signer());
  const query = { Action: "ListTopics", Version: "2010-03-31" };
  const { protocol, hostname, host } = url;
  const signed = await signer.presign(
    { method: "GET", protocol, hostname, path: "/", query, headers: { host } },
    { signingService: "sns" },
  );
  console.log(`${url}?${new URLSearchParams(/** @type {Record<string, string>} */ (signed.query))}`);
} else {
  await sqs.send(new CreateQueueCommand({ QueueName: "javascript", tags: { text: "ä + b" } }));
  await sns.send(new CreateTopicCommand({ Name: "javascript", Tags: [{ Key: "text", Value: "ä + b" }] }));
}
