package ottlatest

import "context"

// Permission says whether an ACL allows or denies.
type Permission string

// An ACL that denies takes precedence over one that allows.
const (
	Allow Permission = "ALLOW"
	Deny  Permission = "DENY"
)

// PatternType says how an ACL matches the names of resources.
type PatternType string

// The literal name * matches every resource of a type.
const (
	Literal  PatternType = "LITERAL"
	Prefixed PatternType = "PREFIXED"
)

// Rule returns the rule that stands for exactly this ACL.
func (a ACLBinding) Rule() ACLRule {
	return ACLRule{
		Principal: a.Principal, Host: a.Host, Permission: a.Permission, Operation: a.Operation,
		ResourceType: a.ResourceType, ResourceName: a.ResourceName, PatternType: a.PatternType,
	}
}

// ACLBindings is a list of ACLs.
type ACLBindings []ACLBinding

// Rules returns the rules with which to add or remove exactly these ACLs.
func (acls ACLBindings) Rules() []ACLRule {
	rules := make([]ACLRule, len(acls))
	for i, acl := range acls {
		rules[i] = acl.Rule()
	}
	return rules
}

// AddACLs adds the ACLs that the rules stand for, and returns them when the running brokers enforce them.
func (b *Broker) AddACLs(ctx context.Context, rules ...ACLRule) (ACLBindings, error) {
	return fetch[ACLBindings](ctx, b, post("acls").withBody(rulesBody(rules)))
}

// RemoveACLs removes exactly the ACLs that the rules stand for, and returns those that existed.
func (b *Broker) RemoveACLs(ctx context.Context, rules ...ACLRule) (ACLBindings, error) {
	return fetch[ACLBindings](ctx, b, post("acls", "remove").withBody(rulesBody(rules)))
}

// rulesBody copies the rules, because a nil slice would be written as null.
func rulesBody(rules []ACLRule) any { return map[string]any{"acls": append([]ACLRule{}, rules...)} }
