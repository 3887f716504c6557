# Holds packages/, servers/ (update scripts), status/, dropped/, locks/, backups/ and archives/. S3 encrypts every object.
resource "aws_s3_bucket" "cluster" {
  bucket_prefix = "${var.name}-"
  force_destroy = var.force_destroy
}

resource "aws_s3_bucket_public_access_block" "cluster" {
  bucket                  = aws_s3_bucket.cluster.id
  block_public_acls       = true
  block_public_policy     = true
  ignore_public_acls      = true
  restrict_public_buckets = true
}

# Servers may delete objects but not versions, so whatever they delete or overwrite can be recovered.
resource "aws_s3_bucket_versioning" "cluster" {
  bucket = aws_s3_bucket.cluster.id

  versioning_configuration {
    status = "Enabled"
  }
}

# Through a local value, so that a pending change to the bucket does not postpone the listing until the apply.
locals {
  bucket = aws_s3_bucket.cluster.id
}

data "aws_s3_objects" "existing" {
  for_each = toset(["servers/", "dropped/"])

  bucket = local.bucket
  prefix = each.key
}

resource "aws_s3_bucket_lifecycle_configuration" "cluster" {
  bucket = aws_s3_bucket.cluster.id

  rule {
    id     = "interrupted-backups"
    status = "Enabled"

    filter {}

    abort_incomplete_multipart_upload {
      days_after_initiation = 2
    }
  }

  rule {
    id     = "history"
    status = "Enabled"

    filter {}

    noncurrent_version_expiration {
      noncurrent_days = var.backup.history_days
    }

    expiration {
      expired_object_delete_marker = true
    }
  }

  depends_on = [aws_s3_bucket_versioning.cluster]
}

resource "aws_s3_object" "package" {
  count = module.machines.package.upload ? 1 : 0

  bucket = aws_s3_bucket.cluster.id
  key    = module.machines.package.key
  source = var.package
}

resource "aws_s3_object" "update" {
  for_each = local.servers

  bucket     = aws_s3_bucket.cluster.id
  key        = "servers/${each.key}.sh"
  content    = module.machines.update_scripts[each.key]
  depends_on = [aws_s3_object.package, aws_secretsmanager_secret_version.cluster, aws_route53_record.server]
}

# Named after the bucket, which is unique, because the name of a deleted secret stays taken for a while. The suffix
# keeps a name from ending in a dash and six characters, which Secrets Manager can mistake for part of an ARN.
resource "aws_secretsmanager_secret" "cluster" {
  for_each = module.machines.secret_names

  name = "${aws_s3_bucket.cluster.bucket}/${each.key}/value"
  # An optional input that is removed must be able to return under its name.
  recovery_window_in_days = var.force_destroy || contains(["ldap-password", "backup-identity"], each.key) ? 0 : 30

  dynamic "replica" {
    for_each = setsubtract(keys(var.regions), [data.aws_region.home.region])
    content {
      region = replica.value
    }
  }
}

resource "aws_secretsmanager_secret_version" "cluster" {
  for_each = module.machines.secret_names

  secret_id     = aws_secretsmanager_secret.cluster[each.key].id
  secret_string = module.machines.secrets[each.key]
}
