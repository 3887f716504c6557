locals {
  member = "serviceAccount:${google_service_account.server.email}"
}

resource "google_service_account" "server" {
  project    = var.project
  account_id = "${var.name}-server"
}

resource "google_secret_manager_secret_iam_member" "server" {
  for_each = module.machines.secret_names

  project   = var.project
  secret_id = google_secret_manager_secret.cluster[each.key].secret_id
  role      = "roles/secretmanager.secretAccessor"
  member    = local.member
}

resource "google_storage_bucket_iam_member" "read" {
  for_each = merge({ for name in var.seed_buckets : "seeds/${name}" => name }, { own = google_storage_bucket.cluster.name })

  bucket = each.value
  role   = "roles/storage.objectViewer"
  member = local.member
}

# A server cannot write the packages or scripts that the others run.
resource "google_storage_bucket_iam_member" "write" {
  for_each = toset(["backups", "locks", "status", "dropped"])

  bucket = google_storage_bucket.cluster.name
  role   = "roles/storage.objectUser"
  member = local.member

  condition {
    title      = each.key
    expression = "resource.name.startsWith('projects/_/buckets/${google_storage_bucket.cluster.name}/objects/${each.key}/')"
  }
}
