package iam

import "holdfast.internal/pure/fields"

// storageQuotaVersion is the state version that introduced storage quotas.
const storageQuotaVersion = 5

// StorageQuotas bound how many messages an account may store. Zero means no limit.
type StorageQuotas struct {
	Messages      int // total across all of the account's queues and topics
	QueueMessages int // limit for each of the account's queues
}

// SetStorageQuotas replaces the storage quotas of an account.
type SetStorageQuotas struct {
	ID     string
	Quotas StorageQuotas
}

func (c SetStorageQuotas) apply(d *draft) *Error {
	if err := d.needAccount(c.ID); err != nil {
		return err
	}
	a := *d.Account(c.ID)
	a.Storage = c.Quotas
	return d.putAccount(&a)
}

func (c SetStorageQuotas) walk(f *fields.Walk) Change {
	c.ID = f.Text(c.ID)
	c.Quotas = storageQuotasFields(f, c.Quotas)
	return c
}

func storageQuotasFields(f *fields.Walk, q StorageQuotas) StorageQuotas {
	q.Messages = f.Int(q.Messages)
	q.QueueMessages = f.Int(q.QueueMessages)
	return q
}
