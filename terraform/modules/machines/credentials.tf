locals {
  password    = coalesce(var.admin_password, random_password.admin.result)
  own_tls     = nonsensitive(var.tls != null)
  certificate = local.own_tls ? nonsensitive(var.tls.certificate) : tls_locally_signed_cert.server.cert_pem
  ca          = local.own_tls ? nonsensitive(var.tls.ca) : tls_self_signed_cert.ca.cert_pem
  private_key = local.own_tls ? var.tls.private_key : tls_private_key.server.private_key_pem
  year_hours  = 365 * 24

  cluster_secret = coalesce(var.cluster_secret, random_password.cluster.result)
  # A secret store takes no empty value.
  secrets = merge(local.ldap_secret, { for name in local.identity_names : name => var.backup_identity }, {
    auth            = "neo4j/${local.password}"
    tls-key         = local.private_key
    cluster-secret  = local.cluster_secret
    accepted-secret = coalesce(var.accepted_secret, local.cluster_secret)
    environment     = join("\n", concat(["# The input `environment`."], [for k, v in var.secret_environment : "${k}='${v}'"]))
  })
  # Its first line is a salt, so that its hash below does not help to guess the password.
  ldap_secret = {
    for name in local.ldap_secret_names : name => "${sha256("ldap ${random_password.cluster.result}")}\n${var.ldap_password}"
  }
  ldap_secret_names = nonsensitive(var.ldap_password != null) ? ["ldap-password"] : []
  identity_names    = nonsensitive(var.backup_identity != null) ? ["backup-identity"] : []
  optional_secrets  = concat(local.ldap_secret_names, local.identity_names)
  # A machine checks what it fetches against these. The password, which may be guessable, has none.
  secret_hashes = {
    for name in concat(["tls-key", "cluster-secret", "accepted-secret", "environment"], local.optional_secrets) :
    name => nonsensitive(sha256(replace(local.secrets[name], "/\\n+$/", "")))
  }
}

resource "random_password" "admin" {
  length  = 24
  special = false
}

resource "random_password" "cluster" {
  length  = 48
  special = false
}

resource "tls_private_key" "ca" {
  algorithm   = "ECDSA"
  ecdsa_curve = "P256"
}

resource "tls_self_signed_cert" "ca" {
  private_key_pem       = tls_private_key.ca.private_key_pem
  is_ca_certificate     = true
  allowed_uses          = ["cert_signing", "crl_signing"]
  validity_period_hours = 20 * local.year_hours

  subject {
    common_name = "Graticule cluster authority"
  }
}

resource "tls_private_key" "server" {
  algorithm   = "ECDSA"
  ecdsa_curve = "P256"
}

# One wildcard covers the regional endpoints and the servers, so a new region needs no new certificate.
resource "tls_cert_request" "server" {
  private_key_pem = tls_private_key.server.private_key_pem
  dns_names       = [var.domain, "*.${var.domain}"]

  subject {
    common_name = var.domain
  }
}

resource "tls_locally_signed_cert" "server" {
  cert_request_pem      = tls_cert_request.server.cert_request_pem
  ca_private_key_pem    = tls_private_key.ca.private_key_pem
  ca_cert_pem           = tls_self_signed_cert.ca.cert_pem
  allowed_uses          = ["digital_signature", "server_auth"]
  validity_period_hours = 2 * local.year_hours
  early_renewal_hours   = local.year_hours
}
