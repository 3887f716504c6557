locals {
  member = "serviceAccount:${google_service_account.server.email}"

  # Listing cannot be limited to a path, so the servers read the whole of these buckets.
  readable_buckets = setunion(var.seed_buckets, [for uri in setunion(var.archive_locations, var.standby_sources) : split("/", uri)[2]])
  archive_grants = merge(
    { for uri in var.standby_sources : uri => " && resource.name.endsWith('/fence')" },
    { for uri in var.archive_locations : uri => "" },
  )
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
  for_each = merge({ for name in local.readable_buckets : "seeds/${name}" => name }, { own = google_storage_bucket.cluster.name })

  bucket = each.value
  role   = "roles/storage.objectViewer"
  member = local.member
}

# A server cannot write the packages or scripts that the others run.
resource "google_storage_bucket_iam_member" "write" {
  for_each = toset(["backups", "archives", "locks", "status", "dropped"])

  bucket = google_storage_bucket.cluster.name
  role   = "roles/storage.objectUser"
  member = local.member

  condition {
    title      = each.key
    expression = "resource.name.startsWith('projects/_/buckets/${google_storage_bucket.cluster.name}/objects/${each.key}/')"
  }
}

resource "google_storage_bucket_iam_member" "archives" {
  for_each = local.archive_grants

  bucket = split("/", each.key)[2]
  role   = "roles/storage.objectUser"
  member = local.member

  condition {
    title      = "archives-${substr(sha256(each.key), 0, 8)}"
    expression = "resource.name.startsWith('${replace("${each.key}/", "/^gs://([^/]+)/", "projects/_/buckets/$1/objects")}')${each.value}"
  }
}
