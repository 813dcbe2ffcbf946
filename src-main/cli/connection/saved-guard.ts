import { allowWrites, type WriteGuard } from '../../../broker-core/client/write-guard.ts'
import { type AuditLog, openAuditLog } from '../../connections/audit-log.ts'
import { createConnectionGuard } from '../../connections/connection-guard.ts'
import type { CommandIo } from '../shell/io.ts'
import { listSavedConnections, savedConnection } from './client-settings.ts'
import { defaultFolder } from './default-folder.ts'

/** A running command notices within this time that its connection was made read-only. */
const reloadAfterMs = 1_000

/** Returns the write guard of a saved connection. It rejects writes while the connection is read-only, and uses the app's audit log. */
export function createSavedGuard(name: string, io: CommandIo): WriteGuard {
  let saved = savedConnection(name, io)
  if (saved.isLocal === true) return allowWrites
  let loadedAtMs = performance.now()
  const getConnection = () => {
    if (performance.now() - loadedAtMs < reloadAfterMs) return saved
    loadedAtMs = performance.now()
    // A connection that was removed keeps its last settings.
    saved = listSavedConnections(io).find(it => it.id === saved.id) ?? saved
    return saved
  }
  // The audit log is only opened for its first entry.
  let log: AuditLog | undefined
  const add: AuditLog['add'] = entry => (log ??= openAuditLog(defaultFolder(io), io.printError)).add(entry)
  return createConnectionGuard({ getConnection, log: { add }, nowMs: Date.now })
}
