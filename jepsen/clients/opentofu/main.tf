# A user with a key and both kinds of policy, and the queue and topic that they allow.
# With var.changed each resource of IAM that can change in place does.

terraform {
  required_providers {
    aws = { source = "registry.terraform.io/hashicorp/aws" }
  }
}

variable "endpoint" {
  type = string
}

variable "changed" {
  type    = bool
  default = false
}

# The key is that of AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY.
provider "aws" {
  region                  = "us-east-1"
  skip_metadata_api_check = true
  endpoints {
    iam = var.endpoint
    sns = var.endpoint
    sqs = var.endpoint
    sts = var.endpoint
  }
}

locals {
  tags = var.changed ? { stage = "two words" } : { team = "pay" }
}

resource "aws_sqs_queue" "orders" {
  name = "orders"
}

resource "aws_sns_topic" "news" {
  name = "news"
}

resource "aws_iam_user" "app" {
  name          = "app"
  path          = var.changed ? "/prod/" : "/"
  tags          = local.tags
  force_destroy = true
}

resource "aws_iam_access_key" "app" {
  user   = aws_iam_user.app.name
  status = var.changed ? "Inactive" : "Active"
}

resource "aws_iam_policy" "send" {
  name        = "send"
  path        = "/queues/"
  description = "Sends orders & more"
  tags        = local.tags
  policy = jsonencode({
    Version   = "2012-10-17"
    Statement = [{ Effect = "Allow", Action = var.changed ? "sqs:*" : "sqs:SendMessage", Resource = aws_sqs_queue.orders.arn }]
  })
}

data "aws_iam_policy" "read" {
  name = "AmazonSNSReadOnlyAccess"
}

resource "aws_iam_user_policy_attachment" "app" {
  for_each   = { send = aws_iam_policy.send.arn, read = data.aws_iam_policy.read.arn }
  user       = aws_iam_user.app.name
  policy_arn = each.value
}

resource "aws_iam_user_policy" "publish" {
  name = "publish"
  user = aws_iam_user.app.name
  policy = jsonencode({
    Version   = "2012-10-17"
    Statement = [{ Effect = "Allow", Action = var.changed ? "sns:*" : "sns:Publish", Resource = aws_sns_topic.news.arn }]
  })
}

output "key" {
  value     = "${aws_iam_access_key.app.id}:${aws_iam_access_key.app.secret}"
  sensitive = true
}

output "queue_url" {
  value = aws_sqs_queue.orders.url
}

output "topic_arn" {
  value = aws_sns_topic.news.arn
}
