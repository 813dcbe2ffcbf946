import { describe, expect, it } from 'vitest'
import { findResponseError, listResources, type WriteError } from '../../../broker-core/client/write-guard.ts'
import { isReadRequest } from '../../../broker-core/kafka/protocol/read-requests.ts'
import { PendingWrites } from '../../../src-main/base/calls/pending-writes.ts'
import { createWriteGuards } from '../../../src-main/api/write-guards.ts'
import { createConnectionGuard } from '../../../src-main/connections/connection-guard.ts'
import type { Connections } from '../../../src-main/connections/connections.ts'
import { isHttpReadRequest } from '../../../src-main/connections/http/read-requests.ts'
import { registryClient } from '../../../src-main/connections/registry/client.ts'
import { mockRegistry } from '../../helpers/fakes/mock-registry.ts'

describe('what counts as a read', () => {
  it.each([
    ['Fetch', { replicaId: -1, replicaState: { replicaId: -1 } }, true],
    ['Fetch', { replicaId: 1, replicaState: { replicaId: -1 } }, false],
    ['Fetch', { replicaId: -1, replicaState: { replicaId: 1 } }, false],
    ['Metadata', { topics: [{ name: 'a' }], allowAutoTopicCreation: false }, true],
    ['Metadata', { topics: [{ name: 'a' }], allowAutoTopicCreation: true }, false],
    ['Metadata', { topics: null, allowAutoTopicCreation: true }, true],
    ['CreateTopics', { validateOnly: true }, true],
    ['CreateTopics', { validateOnly: false }, false],
    ['ShareFetch', {}, false],
    ['DescribeSomethingNew', {}, false],
  ])('Kafka: %s %j: %s', (name, request, isRead) => {
    expect(isReadRequest({ name }, request)).toBe(isRead)
  })

  it.each([
    ['GET', '/subjects', true],
    ['POST', '/subjects/a%2Fversions?deleted=true', true],
    ['POST', '/compatibility/subjects/a/versions/latest', true],
    ['POST', '/subjects/a/versions', false],
    ['DELETE', '/subjects/a', false],
    ['POST', '/connectors', false],
    ['POST', '/', false],
    ['PUT', '/connector-plugins/a/config/validate', false],
  ])('HTTP: %s %s: %s', (method, path, isRead) => {
    expect(isHttpReadRequest(path, { method })).toBe(isRead)
  })

  it('an HTTP client without a guard sends no write', async () => {
    const { url, requests } = await mockRegistry()
    const deleting = registryClient({ url, username: null, password: null }).request('/subjects/a', { method: 'DELETE' })
    await expect(deleting).rejects.toThrow('is a read-only connection')
    expect(requests).toEqual([])
  })
})

describe('the audit entries of a guard', () => {
  it('have names and error codes, but no values or messages', () => {
    const request = { resources: [{ resourceName: 'orders', configs: [{ name: 'ssl.key.password', value: 'secret' }] }] }
    expect(listResources(request)).toEqual(['orders', 'ssl.key.password'])
    const response = { responses: [{ errorCode: 0 }, { errorCode: 40, errorMessage: 'Invalid value secret' }] }
    expect(findResponseError(response)).toEqual({ message: null, kafkaError: 'INVALID_CONFIG' })
  })

  it('leave out a request that repeats within a minute, unless its resource or its outcome is new', () => {
    let nowMs = 0
    const targets: string[] = []
    const guard = createConnectionGuard({
      getConnection: () => ({ id: 'a', name: 'A', readOnly: false }),
      log: { add: entry => targets.push(`${entry.atMs / 1_000} ${entry.target} ${entry.outcome}`) },
      nowMs: () => nowMs,
    })
    const produce = (atSecond: number, topics: readonly string[], error?: WriteError) => {
      nowMs = atSecond * 1_000
      guard.admit({ operation: 'Produce', listResources: () => topics })?.(error)
    }
    produce(0, ['a'])
    produce(59, ['a'])
    produce(118, ['a'])
    produce(119, ['a', 'b'])
    produce(120, ['b'], { message: null, kafkaError: 'MESSAGE_TOO_LARGE' })
    produce(179, ['a'])
    expect(targets).toEqual(['0 a done', '119 a, b done', '120 b failed', '179 a done'])
  })
})

it('workers may write only during an operation, and only while the connection exists and is writable', () => {
  const list = { value: ['a', 'b'].map(id => ({ id, name: id, readOnly: false })) }
  const guards = createWriteGuards({ list } as unknown as Connections, { add: () => undefined }, new PendingWrites())
  const listWritable = () => ['local', 'a', 'b'].filter(id => guards.mayWorkersWrite(id))
  const endOperation = guards.beginOperation('a')
  expect(listWritable()).toEqual(['local', 'a'])
  endOperation()
  expect(listWritable()).toEqual(['local'])
  for (const id of ['a', 'b']) guards.beginOperation(id)
  list.value = [{ id: 'a', name: 'a', readOnly: true }]
  expect(listWritable()).toEqual(['local'])
})
