import { expect, it } from 'vitest'
import { createTopics, describeTopics } from '../../../broker-core/client/admin/topics.ts'
import type { AuditEntry } from '../../../src-main/contract/views/app.ts'
import { simulateWorkbench } from '../../helpers/simulation/simulated-workbench.ts'

it('stops a bulk deletion on request, and reports, audits and can undo exactly what it has deleted', () =>
  simulateWorkbench({ brokers: 1 }, async ({ client, sleep, workbench }) => {
    const { call, connection } = workbench
    await call('connections.update', { connection, readOnly: false })
    const topics = Array.from({ length: 20 }, (_, index) => `orders-${index}`)
    await createTopics(
      client,
      topics.map(name => ({ name, partitions: 1 })),
    )
    const listExisting = async () => (await describeTopics(client, topics)).map(it => it.name).sort()
    const request = { connection, change: { kind: 'topics.delete' as const, topics } }
    const { fingerprint } = await call('changes.plan', request)
    const applying = call('changes.apply', { ...request, fingerprint })
    for (let attempt = 0; attempt < 5_000 && ((await call('changes.progress', { fingerprint })) ?? 0) < 2; attempt++)
      await sleep(1)
    await call('changes.cancel', { fingerprint })
    const result = await applying
    if (result.outcome !== 'cancelled') expect.unreachable(result.outcome)
    const { doneCount, undoId = '' } = result
    expect(await listExisting()).toEqual(topics.slice(doneCount).sort())
    expect(await call('changes.progress', { fingerprint })).toBeNull()

    const audit = workbench.stream('connections.audit', {}, new AbortController().signal)
    let latest: AuditEntry | undefined
    for await (latest of audit) break
    expect(latest).toMatchObject({ outcome: 'cancelled', change: { differenceCount: doneCount, undo: { id: undoId } } })
    expect(latest?.message).toContain(`Cancelled after ${doneCount} of 20 changes. Not changed: orders-${doneCount},`)

    const undo = { connection, undoId, change: await call('changes.readUndo', { undoId }) }
    const plan = await call('changes.plan', undo)
    expect(plan.differences.map(it => it.name)).toEqual(topics.slice(0, doneCount))
    expect(JSON.stringify(plan.effects)).not.toContain('already')
    await call('changes.apply', { ...undo, fingerprint: plan.fingerprint })
    expect(await listExisting()).toEqual(topics.toSorted())
  }))
