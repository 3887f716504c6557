locals {
  readable_buckets = concat(
    [aws_s3_bucket.cluster.arn], [for name in var.seed_buckets : "arn:${data.aws_partition.current.partition}:s3:::${name}"],
  )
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
        Resource = [for folder in ["backups", "locks", "status", "dropped"] : "${aws_s3_bucket.cluster.arn}/${folder}/*"]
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
