# Data is deleted in two places only: by `converge`, after the cluster has dropped the server, and by destroying the
# resource below.

locals {
  # Several clusters may share the directory. A folder of 0.2.0 has no owner yet and is known by its secret.
  folders = [for file in fileset(local.directory, "*/secret") : dirname(file)]
  unowned = [for name in local.folders : name if !fileexists("${local.directory}/${name}/owner")]
  existing = [
    for name in local.folders : name if(
      contains(local.unowned, name)
      ? nonsensitive(file("${local.directory}/${name}/secret") == random_password.cluster.result)
      : file("${local.directory}/${name}/owner") == terraform_data.cluster.id
    )
  ]
  leaving = [for name in local.existing : name if !contains(keys(local.servers), name)]
}

resource "terraform_data" "cluster" {
  input = local.directory

  provisioner "local-exec" {
    when        = destroy
    interpreter = ["bash", "${path.module}/servers.sh"]
    command     = "destroy"
    environment = { DIRECTORY = self.input, OWNER = self.id }
  }
}

resource "terraform_data" "pinned" {
  input = var.directory

  lifecycle {
    ignore_changes = [input]

    postcondition {
      condition     = self.input == var.directory
      error_message = "The cluster was created in ${self.input}. In another directory it would start again without its data."
    }
  }
}
