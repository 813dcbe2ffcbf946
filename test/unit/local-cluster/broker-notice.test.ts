import { expect, it } from 'vitest'
import { toBrokerNotice } from '../../../src-main/local-cluster/brokers/broker-notice.ts'

const error = 'storage failed in /d/broker-1: no-space: /d/broker-1/a-0/0.log: ENOSPC: no space left on device, write'

it('reports a full disk once, in one sentence', () => {
  const offline = {
    level: 'error',
    event: 'log-directory.offline',
    fields: { broker: 1, directory: '/d/broker-1', kind: 'no-space', error },
  } as const
  expect(toBrokerNotice(offline, false)).toEqual({
    level: 'error',
    detail: 'stopped, because the disk with /d/broker-1 is full: free some space',
  })
  expect(toBrokerNotice(offline, true)?.detail).toMatch(/^did not start, because the disk/)
  const fields = { broker: 1, kind: 'StorageFailure', error }
  expect(toBrokerNotice({ level: 'error', event: 'broker.failed', fields }, false)).toBeUndefined()
})

it('reports why a broker failed, but no routine events', () => {
  const failed = { level: 'error', event: 'broker.failed', fields: { message: 'a bug', stack: 'at x' } } as const
  expect(toBrokerNotice(failed, false)).toEqual({ level: 'error', detail: 'has failed: a bug' })
  expect(toBrokerNotice({ level: 'info', event: 'broker.started', fields: {} }, false)).toBeUndefined()
  expect(toBrokerNotice({ level: 'error', event: 'broker.failed', fields: { message: 'port taken' } }, true)).toBeUndefined()
})
