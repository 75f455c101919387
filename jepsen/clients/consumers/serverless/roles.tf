data "aws_iam_policy_document" "trust" {
  for_each = toset(["lambda", "scheduler"])

  statement {
    actions = ["sts:AssumeRole"]
    principals {
      type        = "Service"
      identifiers = ["${each.key}.amazonaws.com"]
    }
    condition {
      test     = "StringEquals"
      variable = "aws:SourceAccount"
      values   = [data.aws_caller_identity.current.account_id]
    }
  }
}

resource "aws_iam_role" "functions" {
  name_prefix           = "functions-"
  path                  = "/service-role/"
  description           = var.changed ? "Runs the shop's functions" : null
  assume_role_policy    = data.aws_iam_policy_document.trust["lambda"].json
  force_detach_policies = true
}

resource "aws_iam_role_policy_attachment" "built_in" {
  for_each   = toset(["AWSLambdaBasicExecutionRole", "AWSLambdaSQSQueueExecutionRole"])
  role       = aws_iam_role.functions.name
  policy_arn = "arn:${data.aws_partition.current.partition}:iam::aws:policy/service-role/${each.key}"
}

data "aws_iam_policy_document" "report_failures" {
  statement {
    actions   = concat(["sqs:SendMessage"], var.changed ? ["sqs:GetQueueUrl"] : [])
    resources = [var.failures_queue_arn]
  }
}

resource "aws_iam_role_policy" "report_failures" {
  role   = aws_iam_role.functions.id
  policy = data.aws_iam_policy_document.report_failures.json
}

resource "aws_iam_role" "scheduler" {
  name                 = "scheduler"
  max_session_duration = var.changed ? 7200 : null
  assume_role_policy   = data.aws_iam_policy_document.trust["scheduler"].json
}

data "aws_iam_policy_document" "invoke" {
  statement {
    sid       = var.changed ? "InvokeReport" : null
    actions   = ["lambda:InvokeFunction"]
    resources = [aws_lambda_function.this["report"].arn]
  }
}

resource "aws_iam_policy" "invoke" {
  name   = "invoke-report"
  policy = data.aws_iam_policy_document.invoke.json
}

resource "aws_iam_policy_attachment" "invoke" {
  name       = "invoke-report"
  roles      = [aws_iam_role.scheduler.name]
  policy_arn = aws_iam_policy.invoke.arn
}

resource "aws_iam_openid_connect_provider" "ci" {
  url            = "https://ci.invalid"
  client_id_list = concat(["sts.amazonaws.com"], var.changed ? ["shop"] : [])
}

data "aws_iam_policy_document" "trust_ci" {
  statement {
    actions = ["sts:AssumeRoleWithWebIdentity"]
    principals {
      type        = "Federated"
      identifiers = [aws_iam_openid_connect_provider.ci.arn]
    }
    condition {
      test     = "StringLike"
      variable = "${aws_iam_openid_connect_provider.ci.url}:sub"
      values   = [var.changed ? "repo:shop/orders:*" : "repo:shop/*"]
    }
  }
}

resource "aws_iam_role" "ci" {
  name               = "ci"
  assume_role_policy = data.aws_iam_policy_document.trust_ci.json
}
