// Plans editing and removing a connection. Neither contacts its cluster.
import { isDeepStrictEqual } from 'node:util'
import { harmlessEffect, knownEffect, warningEffect } from '../../admin/changes/effects.ts'
import { applyDirectly, type AssessedDifference } from '../../admin/changes/prepared-change.ts'
import { createContext } from '../../base/calls/handlers.ts'
import { findNameConflict, withoutNulls } from '../../connections/connections.ts'
import type { ChangeOf } from '../../contract/calls/changes.ts'
import type { ConnectionView } from '../../contract/views/app.ts'
import { addressKey, hasOtherAddress } from '../../settings/cluster-ids.ts'
import { getAppHandlers } from '../handlers/app-handlers.ts'
import type { Planners } from './planners.ts'

type Patch = ChangeOf<'connections.update'>['patch']
type Field = keyof Patch

const labels: Readonly<Record<Field, string>> = {
  name: 'Name',
  bootstrap: 'Bootstrap servers',
  route: 'Tunnel',
  readOnly: 'Read-only',
  security: 'Security',
  secrets: 'Secrets',
  clientFile: 'Client file',
  registry: 'Schema registry',
  connect: 'Kafka Connect',
  glue: 'AWS Glue',
  colour: 'Colour',
  backgroundLagHistory: 'Lag history in the background',
}

export const connectionPlanners = {
  async 'connections.update'(workbench, connection, { patch, base }, signal) {
    const { connections } = workbench
    const view = connections.get(connection)
    const next = { ...view, ...patch } as ConnectionView
    const isMoved = hasOtherAddress(view, next)
    const losesPermission = isMoved && !view.readOnly && patch.readOnly === undefined
    const edits: Patch = { ...patch, ...(losesPermission && { readOnly: true }) }
    const current: Partial<Record<Field, unknown>> = view
    const isChangedElsewhere = (field: Field) => field in base && !isSame(base[field], current[field])
    const assess = (field: Field): AssessedDifference => {
      const effects = [harmlessEffect('This changes only the connection, and nothing in its cluster.')]
      if (isChangedElsewhere(field))
        effects.push(warningEffect(`${labels[field]} has been changed elsewhere since you opened it. Saving overwrites that.`))
      effects.push(...listLosses(field, view, next).map(text => warningEffect(text)))
      if (field === 'readOnly' && losesPermission)
        effects.push(warningEffect('The new address may lead to another cluster, so the connection becomes read-only.'))
      if (field === 'readOnly' && edits.readOnly === false)
        effects.push(
          warningEffect(
            `You will be able to change topics, records, offsets and settings on ${next.bootstrap.join(', ')}. Every change is recorded in the audit log.`,
          ),
        )
      return {
        name: labels[field],
        before: formatSetting(current[field], 'as saved'),
        after: formatSetting(edits[field], 'changed'),
        effects,
      }
    }
    // Allowing changes at a new address is a change, even if they were allowed at the old one.
    const isChanged = (field: Field) =>
      !isSame(edits[field], current[field]) || (field === 'readOnly' && isMoved && !edits.readOnly)
    const fields = (Object.keys(labels) as Field[]).filter(field => edits[field] !== undefined && isChanged(field))
    const movedElsewhere = `Its address has been changed elsewhere since you opened it. It is now ${addressKey(view)}.`
    const update = () =>
      getAppHandlers(workbench)['connections.update']({ connection, ...patch }, createContext('changes', signal))
    return {
      title: `Change the connection ${view.name}`,
      differences: fields.map(assess),
      overallEffects: isChangedElsewhere('bootstrap') || isChangedElsewhere('route') ? [warningEffect(movedElsewhere)] : [],
      undo: { kind: 'manual', how: 'You can change this again at any time.' },
      blocked: findNameConflict(connections.list.value, view, patch.name) ?? null,
      precondition: [addressKey(view), view.readOnly, fields.map(field => current[field])],
      ...applyDirectly(update),
    }
  },
  async 'connections.remove'(workbench, connection, _change, signal) {
    const view = workbench.connections.get(connection)
    // The removal is not blocked, because the cluster may be gone for good.
    const clusterEffect = workbench.throttles.hasOverrides(connection)
      ? 'The replication throttle of a reassignment stays on the cluster, because Brokerbench can no longer remove it.'
      : 'The cluster is not affected.'
    const effect = knownEffect(
      'destructive',
      `Its settings and secrets are deleted, and its tabs are closed, along with their drafts. ${clusterEffect}`,
    )
    return {
      title: `Remove ${view.name}`,
      differences: [{ name: view.name, before: addressKey(view), after: null, effects: [effect] }],
      undo: { kind: 'manual', how: 'You can add the connection again.' },
      blocked: null,
      precondition: [view.name, addressKey(view)],
      ...applyDirectly(() => getAppHandlers(workbench)['connections.remove']({ connection }, createContext('changes', signal))),
    }
  },
} satisfies Partial<Planners>

/** Names what an edit takes away, which the placeholders of nested settings do not show. */
function listLosses(field: Field, before: ConnectionView, after: ConnectionView): string[] {
  if (field === 'connect') return before.connect && !after.connect ? ['The Kafka Connect address will be removed.'] : []
  // A client file supplies its own security settings.
  if (field !== 'security' || after.clientFile) return []
  const drops = (layer: 'tls' | 'sasl') => before.security?.protocol.includes(layer) && !after.security?.protocol.includes(layer)
  const dropsCertificate = before.security?.certificatePem && !after.security?.certificatePem
  return [
    ...(drops('tls') ? ['TLS will be turned off, so the connection will not be encrypted.'] : []),
    ...(drops('sasl') ? ['The SASL login will be removed.'] : []),
    ...(dropsCertificate ? ['The login with a client certificate will be removed.'] : []),
  ]
}

const isSame = (one: unknown, other: unknown): boolean => isDeepStrictEqual(withoutNulls([one]), withoutNulls([other]))

/** Nested settings can contain secrets, so they appear as the placeholder. */
function formatSetting(value: unknown, placeholder: string): string | null {
  if (value === undefined || value === null) return null
  if (typeof value === 'boolean') return value ? 'yes' : 'no'
  if (Array.isArray(value)) return value.join(', ')
  return typeof value === 'string' ? value : placeholder
}
