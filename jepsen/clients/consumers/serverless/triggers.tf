resource "aws_lambda_event_source_mapping" "orders" {
  event_source_arn = var.orders_queue_arn
  function_name    = aws_lambda_function.this["fulfil"].arn
}

resource "aws_sns_topic" "shipped" {
  name = "shipped"
}

resource "aws_sns_topic_subscription" "notify" {
  topic_arn = aws_sns_topic.shipped.arn
  protocol  = "lambda"
  endpoint  = aws_lambda_function.this["notify"].arn
}

resource "aws_lambda_permission" "topic" {
  for_each      = toset(["unqualified", "version"])
  function_name = aws_lambda_function.this["notify"].function_name
  qualifier     = each.key == "version" ? aws_lambda_function.this["notify"].version : null
  action        = "lambda:InvokeFunction"
  principal     = "sns.amazonaws.com"
  source_arn    = aws_sns_topic.shipped.arn
}

resource "aws_cloudwatch_event_bus" "shop" {
  name = "shop"
}

resource "aws_cloudwatch_log_delivery_source" "shop" {
  name         = "shop-errors"
  log_type     = "ERROR_LOGS"
  resource_arn = aws_cloudwatch_event_bus.shop.arn
}

resource "aws_cloudwatch_event_rule" "returned" {
  name           = "returned"
  event_bus_name = aws_cloudwatch_event_bus.shop.name
  event_pattern  = jsonencode({ detail-type = ["returned"] })
}

resource "aws_cloudwatch_event_target" "refund" {
  event_bus_name = aws_cloudwatch_event_bus.shop.name
  rule           = aws_cloudwatch_event_rule.returned.name
  arn            = aws_lambda_function.this["refund"].arn
}

resource "aws_lambda_permission" "rule" {
  statement_id   = "AllowRule"
  function_name  = aws_lambda_function.this["refund"].function_name
  action         = "lambda:InvokeFunction"
  principal      = "events.amazonaws.com"
  source_arn     = aws_cloudwatch_event_rule.returned.arn
  source_account = data.aws_caller_identity.current.account_id
}

# A rate() schedule fires at once, which can be before its role's policy is attached.
resource "aws_scheduler_schedule" "report" {
  name                = "report"
  schedule_expression = var.changed ? "rate(2 days)" : "rate(1 day)"

  flexible_time_window {
    mode = "OFF"
  }

  target {
    arn      = aws_lambda_function.this["report"].arn
    role_arn = aws_iam_role.scheduler.arn
    input    = jsonencode({ step = var.changed ? "changed" : "created" })
  }
}
