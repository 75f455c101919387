locals {
  functions = toset(["fulfil", "notify", "refund", "report"])
}

resource "aws_cloudwatch_log_group" "this" {
  for_each          = local.functions
  name              = "/aws/lambda/${each.key}"
  retention_in_days = var.changed ? null : 14
}

# Only one function is uploaded, because the provider uploads one at a time and waits five seconds for each.
resource "aws_lambda_function" "this" {
  for_each                       = local.functions
  function_name                  = each.key
  role                           = aws_iam_role.functions.arn
  runtime                        = "python3.13"
  handler                        = "app.handler"
  filename                       = each.key == "notify" ? "${path.module}/app.zip" : null
  s3_bucket                      = each.key == "notify" ? null : "artifacts"
  s3_key                         = each.key == "notify" ? null : "app.zip"
  source_code_hash               = each.key == "notify" ? filebase64sha256("${path.module}/app.zip") : null
  publish                        = each.key == "notify"
  timeout                        = var.changed ? 25 : 20
  memory_size                    = var.changed ? 256 : null
  reserved_concurrent_executions = var.changed ? 5 : -1

  environment {
    variables = { LOG_LEVEL = var.changed ? "warn" : "debug" }
  }

  logging_config {
    log_format = var.changed ? "JSON" : "Text"
    log_group  = aws_cloudwatch_log_group.this[each.key].name
  }
}

resource "aws_lambda_function_event_invoke_config" "refund" {
  function_name          = aws_lambda_function.this["refund"].function_name
  maximum_retry_attempts = var.changed ? 0 : 2

  destination_config {
    on_failure {
      destination = var.failures_queue_arn
    }
  }

  depends_on = [aws_iam_role_policy.report_failures]
}
