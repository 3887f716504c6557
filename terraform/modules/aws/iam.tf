locals {
  s3_arn           = "arn:${data.aws_partition.current.partition}:s3:::"
  readable_buckets = concat([aws_s3_bucket.cluster.arn], [for name in var.seed_buckets : "${local.s3_arn}${name}"])

  archive_arns = [for uri in var.archive_locations : replace(uri, "s3://", local.s3_arn)]
  source_arns  = [for uri in var.standby_sources : replace(uri, "s3://", local.s3_arn)]
  archive_statements = [
    for statement in [
      # Without the right to list its bucket, S3 answers 403 for an object that does not exist.
      { Action = ["s3:ListBucket"], Resource = distinct([for arn in concat(local.archive_arns, local.source_arns) : split("/", arn)[0]]) },
      { Action = ["s3:GetObject"], Resource = [for arn in concat(local.archive_arns, local.source_arns) : "${arn}/*"] },
      { Action = ["s3:PutObject", "s3:DeleteObject", "s3:AbortMultipartUpload"], Resource = [for arn in local.archive_arns : "${arn}/*"] },
      { Action = ["s3:PutObject"], Resource = [for arn in local.source_arns : "${arn}/*/fence"] },
      { Action = ["kms:Decrypt", "kms:GenerateDataKey"], Resource = var.archive_kms_keys },
    ] : merge(statement, { Effect = "Allow" }) if length(statement.Resource) > 0
  ]
}

resource "aws_iam_role" "server" {
  name_prefix = "${var.name}-"
  assume_role_policy = jsonencode({
    Version   = "2012-10-17"
    Statement = [{ Effect = "Allow", Action = "sts:AssumeRole", Principal = { Service = "ec2.amazonaws.com" } }]
  })
}

resource "aws_iam_instance_profile" "server" {
  name_prefix = "${var.name}-"
  role        = aws_iam_role.server.name
}

# A server cannot write the packages or scripts that the others run, nor delete a version of any object.
resource "aws_iam_role_policy" "server" {
  role = aws_iam_role.server.id
  policy = jsonencode({
    Version = "2012-10-17"
    Statement = [
      {
        Effect   = "Allow"
        Action   = ["s3:GetObject", "s3:ListBucket"]
        Resource = flatten([for arn in local.readable_buckets : [arn, "${arn}/*"]])
      },
      {
        Effect   = "Allow"
        Action   = ["s3:PutObject", "s3:DeleteObject", "s3:AbortMultipartUpload"]
        Resource = [for folder in ["backups", "archives", "locks", "status", "dropped"] : "${aws_s3_bucket.cluster.arn}/${folder}/*"]
      },
      {
        Effect   = "Allow"
        Action   = "secretsmanager:GetSecretValue"
        Resource = [for s in aws_secretsmanager_secret.cluster : replace(s.arn, ":${data.aws_region.home.region}:", ":*:")]
      },
      {
        Sid    = "SessionManagerInsteadOfSSH"
        Effect = "Allow"
        Action = [
          "ssm:UpdateInstanceInformation", "ssmmessages:CreateControlChannel", "ssmmessages:CreateDataChannel",
          "ssmmessages:OpenControlChannel", "ssmmessages:OpenDataChannel",
        ]
        Resource = "*"
      },
    ]
  })
}

resource "aws_iam_role_policy" "seed_keys" {
  count = length(var.seed_kms_keys) > 0 ? 1 : 0

  role = aws_iam_role.server.id
  policy = jsonencode({
    Version   = "2012-10-17"
    Statement = [{ Effect = "Allow", Action = "kms:Decrypt", Resource = var.seed_kms_keys }]
  })
}

resource "aws_iam_role_policy" "archives" {
  count = length(var.archive_locations) + length(var.standby_sources) + length(var.archive_kms_keys) > 0 ? 1 : 0

  role   = aws_iam_role.server.id
  policy = jsonencode({ Version = "2012-10-17", Statement = local.archive_statements })
}
