package exporter

import (
	"fmt"
	"net/http"
	"slices"
)

// whyNotAdmin returns why --web.admin-users forbids a request to write, or "" if it does not.
func (e *Exporter) whyNotAdmin(r *http.Request) string {
	if len(e.opts.AdminUsers) == 0 {
		return ""
	}
	users, err := e.passwordUsers()
	if err != nil {
		return "failed to read the web configuration: " + err.Error()
	}
	names := verifiedNames(r, users)
	if slices.ContainsFunc(names, func(name string) bool { return slices.Contains(e.opts.AdminUsers, name) }) {
		return ""
	}
	if len(names) == 0 {
		return "the request has no verified user name: authenticate as one of the users in --web.admin-users"
	}
	return fmt.Sprintf("user %q may only read: authenticate as one of the users in --web.admin-users", names[0])
}

// verifiedNames returns the names that the web server has verified for a request. If it checks passwords, the
// certificate does not count, because it may belong to a proxy that all users share.
func verifiedNames(r *http.Request, passwordUsers []string) (names []string) {
	if len(passwordUsers) > 0 {
		if user, _, _ := r.BasicAuth(); slices.Contains(passwordUsers, user) {
			return []string{user}
		}
		return nil
	}
	if r.TLS == nil || len(r.TLS.VerifiedChains) == 0 {
		return nil
	}
	certificate := r.TLS.VerifiedChains[0][0]
	if certificate.Subject.CommonName != "" {
		names = append(names, certificate.Subject.CommonName)
	}
	for _, uri := range certificate.URIs {
		names = append(names, uri.String())
	}
	return slices.Concat(names, certificate.DNSNames, certificate.EmailAddresses)
}

func (e *Exporter) passwordUsers() ([]string, error) {
	if e.opts.PasswordUsers == nil {
		return nil, nil
	}
	return e.opts.PasswordUsers()
}

// checkAdminUsers logs if other users may write than the operator probably expects.
func (e *Exporter) checkAdminUsers() {
	admins := e.opts.AdminUsers
	allowsWrites := e.opts.EnableLifecycle || e.opts.EnableAdminAPI
	// whyUnauthenticated reports the same error.
	users, _ := e.passwordUsers()
	unknown := slices.DeleteFunc(slices.Clone(admins), func(name string) bool { return slices.Contains(users, name) })
	switch reason := e.whyUnauthenticated(); {
	case len(admins) == 0:
		if allowsWrites && len(users) > 1 {
			e.log.Warn("Every web user may make changes: list those who should in --web.admin-users", "users", users)
		}
	case !allowsWrites:
		e.log.Warn("Flag has no effect without another one", "flag", "--web.admin-users", "needs", "--web.enable-admin-api or --web.enable-lifecycle")
	case reason != "":
		e.log.Warn("Nobody can authenticate as a user in --web.admin-users", "err", reason)
	case len(users) == 0:
		e.log.Info("Only client certificates with a name in --web.admin-users may make changes", "names", admins)
	case len(unknown) > 0:
		e.log.Warn("Names in --web.admin-users are not in basic_auth_users: correct them, or add the users", "unknown", unknown)
	}
}
