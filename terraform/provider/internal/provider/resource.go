package provider

import (
	"context"
	"errors"
	"strings"

	"github.com/hashicorp/terraform-plugin-framework/diag"
	"github.com/hashicorp/terraform-plugin-framework/resource"
	"github.com/hashicorp/terraform-plugin-framework/resource/schema"
	"github.com/hashicorp/terraform-plugin-framework/tfsdk"
)

// model is the state of one resource, M, with the statements that manage it.
type model[M any] interface {
	*M
	schema() schema.Schema
	// identify sets what read needs from an import ID.
	identify(id string) error
	create(ctx context.Context, c *client) error
	// read replaces the model with what the cluster has, or returns errNotFound.
	read(ctx context.Context, c *client) error
	drop(ctx context.Context, c *client) error
}

// Optional abilities of a model.
type (
	updater[M any] interface {
		update(ctx context.Context, c *client, old *M) error
	}
	// secretReader has write-only attributes, which are in the configuration but not in the plan.
	secretReader interface {
		readSecrets(ctx context.Context, from tfsdk.Config) diag.Diagnostics
	}
	// warner has something to tell of a creation or an update that succeeded.
	warner      interface{ warnings() []string }
	planChecker interface {
		checkPlan(ctx context.Context, req resource.ModifyPlanRequest) diag.Diagnostics
	}
)

type managed[M any, P model[M]] struct {
	kind   string
	client *client
}

func newResource[M any, P model[M]](kind string) func() resource.Resource {
	return func() resource.Resource { return &managed[M, P]{kind: kind} }
}

func (r *managed[M, P]) Metadata(_ context.Context, req resource.MetadataRequest, resp *resource.MetadataResponse) {
	resp.TypeName = req.ProviderTypeName + "_" + r.kind
}

func (r *managed[M, P]) Schema(_ context.Context, _ resource.SchemaRequest, resp *resource.SchemaResponse) {
	resp.Schema = P(new(M)).schema()
}

func (r *managed[M, P]) Configure(_ context.Context, req resource.ConfigureRequest, _ *resource.ConfigureResponse) {
	r.client, _ = req.ProviderData.(*client)
}

func (r *managed[M, P]) ModifyPlan(ctx context.Context, req resource.ModifyPlanRequest, resp *resource.ModifyPlanResponse) {
	if checker, ok := any(new(M)).(planChecker); ok {
		resp.Diagnostics.Append(checker.checkPlan(ctx, req)...)
	}
}

func (r *managed[M, P]) failed(diags *diag.Diagnostics, verb string, err error) bool {
	if err != nil {
		diags.AddError("Cannot "+verb+" the "+r.kind, err.Error())
	}
	return err != nil
}

func (r *managed[M, P]) warn(diags *diag.Diagnostics, m P) {
	if w, ok := any(m).(warner); ok && len(w.warnings()) > 0 {
		diags.AddWarning("The cluster reports on the "+r.kind, strings.Join(w.warnings(), "\n"))
	}
}

func (r *managed[M, P]) planned(ctx context.Context, plan tfsdk.Plan, from tfsdk.Config, diags *diag.Diagnostics) P {
	m := P(new(M))
	diags.Append(plan.Get(ctx, m)...)
	if reader, ok := any(m).(secretReader); ok {
		diags.Append(reader.readSecrets(ctx, from)...)
	}
	return m
}

func (r *managed[M, P]) Create(ctx context.Context, req resource.CreateRequest, resp *resource.CreateResponse) {
	m := r.planned(ctx, req.Plan, req.Config, &resp.Diagnostics)
	if !resp.Diagnostics.HasError() && !r.failed(&resp.Diagnostics, "create", m.create(ctx, r.client)) {
		resp.Diagnostics.Append(resp.State.Set(ctx, m)...)
	}
	r.warn(&resp.Diagnostics, m)
}

func (r *managed[M, P]) Read(ctx context.Context, req resource.ReadRequest, resp *resource.ReadResponse) {
	m := P(new(M))
	if resp.Diagnostics.Append(req.State.Get(ctx, m)...); resp.Diagnostics.HasError() {
		return
	}
	if err := m.read(ctx, r.client); errors.Is(err, errNotFound) {
		resp.State.RemoveResource(ctx)
	} else if !r.failed(&resp.Diagnostics, "read", err) {
		resp.Diagnostics.Append(resp.State.Set(ctx, m)...)
	}
}

func (r *managed[M, P]) Update(ctx context.Context, req resource.UpdateRequest, resp *resource.UpdateResponse) {
	m, old := r.planned(ctx, req.Plan, req.Config, &resp.Diagnostics), new(M)
	if resp.Diagnostics.Append(req.State.Get(ctx, old)...); resp.Diagnostics.HasError() {
		return
	}
	err := errors.ErrUnsupported // every attribute of such a model requires replacement
	if u, ok := any(m).(updater[M]); ok {
		err = u.update(ctx, r.client, old)
	}
	if !r.failed(&resp.Diagnostics, "update", err) {
		resp.Diagnostics.Append(resp.State.Set(ctx, m)...)
	}
	r.warn(&resp.Diagnostics, m)
}

func (r *managed[M, P]) Delete(ctx context.Context, req resource.DeleteRequest, resp *resource.DeleteResponse) {
	m := P(new(M))
	if resp.Diagnostics.Append(req.State.Get(ctx, m)...); resp.Diagnostics.HasError() {
		return
	}
	if err := m.drop(ctx, r.client); !errors.Is(err, errNotFound) {
		r.failed(&resp.Diagnostics, "delete", err)
	}
}

func (r *managed[M, P]) ImportState(ctx context.Context, req resource.ImportStateRequest, resp *resource.ImportStateResponse) {
	if m := P(new(M)); !r.failed(&resp.Diagnostics, "import", m.identify(req.ID)) {
		resp.Diagnostics.Append(resp.State.Set(ctx, m)...)
	}
}
