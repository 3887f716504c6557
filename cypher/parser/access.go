package parser

import (
	"slices"

	"graticule/cypher/ast"
	"graticule/graph"
	"graticule/status"
)

// native is the provider of authentication by passwords.
const native = "native"

// userChange parses what CREATE USER and ALTER USER change: first what they remove, which
// only the second does, then what they set.
func (p *parser) userChange(u *ast.UserChange, removes bool) {
	for removes && p.word("REMOVE") {
		switch {
		case p.words("HOME", "DATABASE"):
			u.RemoveHome = true
		case p.words("ALL", "AUTH"):
			p.oneOf("PROVIDER", "PROVIDERS")
			u.RemoveAllAuth = true
		case p.word("AUTH"):
			p.oneOf("PROVIDER", "PROVIDERS")
			u.RemoveAuth = append(u.RemoveAuth, p.providers())
		default:
			p.unexpected("'ALL AUTH', 'AUTH' or 'HOME DATABASE'")
		}
	}
	for p.word("SET") {
		p.userSetting(u)
	}
}

// providers parses the names of providers of authentication: a string, a list of such or a parameter.
func (p *parser) providers() ast.Expr {
	at := p.peek()
	e := p.primary()
	named := func(e ast.Expr) bool {
		l, ok := e.(*ast.Literal)
		return ok && l.Value.Kind() == graph.KindString && l.Value.AsString() != ""
	}
	list, ok := e.(*ast.List)
	if _, parameter := e.(*ast.Parameter); !parameter && !named(e) && (!ok || len(list.Items) == 0 || slices.ContainsFunc(list.Items, func(e ast.Expr) bool { return !named(e) })) {
		p.fail(at, "Expected a non-empty String, non-empty List of non-empty Strings, or Parameter.")
	}
	return e
}

// once refuses a clause that was there already.
func (p *parser) once(at token, before bool, clause string) {
	if before {
		p.failUnder(at, status.New(status.SyntaxError, "42N19", "Duplicate `%s` clause.", clause))
	}
}

func (p *parser) userSetting(u *ast.UserChange) {
	yes, no := true, false
	at := p.peek()
	switch {
	case p.words("PASSWORD", "CHANGE"):
		p.at--
		p.oneSyntax(p.peek(), slices.Contains(u.Auth, native))
		p.changeRequired(u)
	case p.isWord("PASSWORD") || p.isAnyWord("PLAINTEXT", "ENCRYPTED"):
		p.oneSyntax(at, slices.Contains(u.Auth, native))
		p.password(u)
		if p.isWord("CHANGE") {
			p.changeRequired(u)
		}
	case p.word("STATUS"):
		p.once(at, u.Suspended != nil, "SET STATUS")
		if p.word("SUSPENDED") {
			u.Suspended = &yes
		} else {
			p.needWord("ACTIVE")
			u.Suspended = &no
		}
	case p.words("HOME", "DATABASE"):
		p.once(at, u.Home != nil, "SET HOME DATABASE")
		t := p.text()
		u.Home = &t
	case p.word("AUTH"):
		p.authentication(at, u)
	default:
		p.unexpected("'AUTH', 'HOME DATABASE', 'PASSWORD' or 'STATUS'")
	}
}

// oneSyntax refuses a password that is set both by SET PASSWORD and by SET AUTH 'native'.
func (p *parser) oneSyntax(at token, both bool) {
	if both {
		p.failUnder(at, status.New(status.SyntaxError, "42N92", "Cannot combine old and new auth syntax for the same auth provider."))
	}
}

func (p *parser) password(u *ast.UserChange) {
	at := p.peek()
	u.Encrypted = p.oneOf("PLAINTEXT", "ENCRYPTED") == "ENCRYPTED"
	p.needWord("PASSWORD")
	p.once(at, u.Password != nil, "SET PASSWORD")
	if k := p.peek().kind; k != tokString && k != tokParam {
		p.unexpected("a parameter, a string or 'CHANGE'")
	}
	u.Password = p.primary()
}

func (p *parser) changeRequired(u *ast.UserChange) {
	at := p.peek()
	p.needWord("CHANGE")
	p.once(at, u.ChangeRequired != nil, "SET PASSWORD CHANGE [NOT] REQUIRED")
	required := !p.word("NOT")
	u.ChangeRequired = &required
	p.needWord("REQUIRED")
}

// authentication parses what SET AUTH says of one provider.
func (p *parser) authentication(at token, u *ast.UserChange) {
	p.word("PROVIDER")
	if p.peek().kind != tokString {
		p.unexpected("a string")
	}
	provider := p.take().text
	p.once(at, slices.Contains(u.Auth, provider), "SET AUTH '"+provider+"'")
	p.oneSyntax(at, provider == native && (u.Password != nil || u.ChangeRequired != nil))
	var id ast.Expr
	of := u
	if provider != native {
		of = &ast.UserChange{}
	}
	p.need("{")
	for first := true; first || !p.isPunct("}"); first = false {
		p.needWord("SET")
		setting := p.peek()
		switch {
		case p.word("ID"):
			p.once(setting, id != nil, "SET ID")
			if k := p.peek().kind; k != tokString && k != tokParam {
				p.unexpected("a parameter or a string")
			}
			id = p.primary()
		case p.words("PASSWORD", "CHANGE"):
			p.at--
			p.changeRequired(of)
		default:
			if !p.isAnyWord("PASSWORD", "PLAINTEXT", "ENCRYPTED") {
				p.unexpected("'ENCRYPTED', 'ID', 'PASSWORD' or 'PLAINTEXT'")
			}
			p.password(of)
		}
	}
	p.need("}")
	switch {
	case provider == native && id != nil:
		p.misplaced(at, "SET ID", provider)
	case provider == native:
	case id == nil:
		p.mandatory(at, "SET ID", provider)
	case of.Password != nil:
		p.misplaced(at, "SET PASSWORD", provider)
	case of.ChangeRequired != nil:
		p.misplaced(at, "SET PASSWORD CHANGE [NOT] REQUIRED", provider)
	default:
		u.Links = append(u.Links, ast.Link{Provider: provider, ID: id})
	}
	u.Auth = append(u.Auth, provider)
}

// mandatory refuses a user without what a provider of authentication needs.
func (p *parser) mandatory(at token, clause, provider string) {
	p.failUnder(at, status.New(status.SyntaxError, "42N97", "Clause `%s` is mandatory for auth provider `%s`.", clause, provider))
}

// misplaced refuses a clause that belongs to another kind of provider.
func (p *parser) misplaced(at token, clause, provider string) {
	p.failUnder(at, status.New(status.SyntaxError, "42001", "Auth provider `%s` does not allow `%s` clause.", provider, clause))
}

// newUser refuses a new user who could not log in; start is where the command begins.
func (p *parser) newUser(start int, u *ast.UserChange) {
	switch {
	case u.Password != nil:
	case u.ChangeRequired != nil || slices.Contains(u.Auth, native):
		p.mandatory(token{start: start}, "SET PASSWORD", native)
	case len(u.Auth) == 0:
		p.failUnder(token{start: start}, status.New(status.SyntaxError, "42N93", "No auth given for user."))
	}
}

// texts parses names parted by commas.
func (p *parser) texts() []ast.Text {
	var out []ast.Text
	for {
		out = append(out, p.text())
		if !p.punct(",") {
			return out
		}
	}
}

// showUsers parses what follows SHOW USERS: the users themselves, or whose privileges.
func (p *parser) showUsers(s *ast.Show) {
	s.Kind = "USERS"
	if p.words("WITH", "AUTH") {
		s.With = "AUTH"
		return
	}
	mark := p.at
	var names []ast.Text
	if p.nameAhead() && !p.isAnyWord("PRIVILEGES", "PRIVILEGE") {
		names = p.texts()
	}
	if p.oneOf("PRIVILEGES", "PRIVILEGE") != "" {
		s.Kind, s.Of, s.Whose = "PRIVILEGES", "USER", names
		return
	}
	p.at = mark
}

// showRoles parses what follows SHOW ROLES.
func (p *parser) showRoles(s *ast.Show) {
	s.Kind = "ROLES"
	if p.word("WITH") {
		if p.oneOf("USERS", "USER") == "" {
			p.unexpected("'USERS'")
		}
		s.With = "USERS"
		return
	}
	if p.nameAhead() {
		s.Whose = p.texts()
		if p.oneOf("PRIVILEGES", "PRIVILEGE") == "" {
			p.unexpected("'PRIVILEGES'")
		}
		s.Kind, s.Of = "PRIVILEGES", "ROLE"
	}
}

func (p *parser) createRole(start int, replace bool) ast.Command {
	r := &ast.CreateRole{OrReplace: replace, Immutable: p.word("IMMUTABLE")}
	p.needWord("ROLE")
	r.Name, r.IfNotExists = p.text(), p.ifNotExists()
	if p.words("AS", "COPY", "OF") {
		t := p.text()
		r.CopyOf = &t
	}
	r.Span = p.from(start)
	return r
}

// remoteAlias parses what follows AT in an alias of another DBMS.
func (p *parser) remoteAlias() {
	p.primary()
	p.remoteCredentials()
}

func (p *parser) remoteCredentials() {
	for {
		switch {
		case p.word("USER"):
			p.text()
		case p.word("PASSWORD"):
			p.primary()
		case p.words("OIDC", "CREDENTIAL", "FORWARDING"):
		case p.word("DRIVER"):
			p.properties()
		case p.isWord("DEFAULT"):
			p.language()
		default:
			return
		}
	}
}
