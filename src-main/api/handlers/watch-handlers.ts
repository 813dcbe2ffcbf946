import { setMaxListeners } from 'node:events'
import { join } from 'node:path'
import { z } from 'zod'
import { createContext, type HandlersOf } from '../../base/calls/handlers.ts'
import { messageOf } from '../../base/process/process-end.ts'
import type { WatchSources } from '../../monitoring/watches/probes.ts'
import type { WatchTarget } from '../../monitoring/watches/watch-events.ts'
import { Watches } from '../../monitoring/watches/watches.ts'
import { tryReadJson, writeJsonFile } from '../../settings/json-file.ts'
import { isNewerWorkspaceFile, locateWorkspace } from '../../settings/workspace-files.ts'
import type { Workbench } from '../workbench.ts'
import { getDiagnoses } from './finding-handlers.ts'

/** A watch needs only the position of a match. */
const tailOptions = { fields: [], batchFacts: false, rowsPerSecondMax: 1, burstRowsMax: 0, isInSet: false, muted: [], from: null }

export function watchHandlers(
  workbench: Workbench,
  loadRecordHandlers: () => Promise<HandlersOf<'topicSet'>>,
): HandlersOf<'watches'> {
  const { clock, timers, connections, monitors, showNotification } = workbench
  const getFindings = getDiagnoses(workbench)
  function openSources(connection: string, signal: AbortSignal): WatchSources {
    signal.addEventListener('abort', workbench.leases.hold(connection, 'ui'))
    const endReplaced = () => watches.end('replaced', it => it.connection === connection)
    const replaced = workbench.clusters.untilReplaced(connection)
    setMaxListeners(0, replaced)
    replaced.addEventListener('abort', endReplaced, { signal })
    const getSample = () => monitors.of(connection).sampler.now.value
    return {
      getSample,
      hasTopic: topic => getSample().cluster.topics.has(topic),
      diagnose: () => getFindings(connection).now(),
      diagnoseGroup: group => getFindings(connection).ofGroup(group),
      async *tail({ kind: _kind, topic, keyDecoder, valueDecoder, ...request }) {
        const handlers = await loadRecordHandlers()
        const topics = { kind: 'names', names: [topic] } as const
        const input = { ...request, ...tailOptions, connection, topics, decoders: [{ topic, keyDecoder, valueDecoder }] }
        yield* handlers['topicSet.tail'](input, createContext('watches', signal))
      },
    }
  }
  const { leftovers, save } = openWatchFile(workbench)
  const watches = new Watches({ clock, timers, showNotification, openSources, save })
  watches.notify({ kind: 'ended', reason: 'quit' }, leftovers)
  if (leftovers.length > 0) save([])

  const closing = new AbortController()
  async function followConnections(): Promise<void> {
    for await (const list of connections.list.read(closing.signal))
      watches.end('removed', ({ connection }) => !list.some(it => it.id === connection))
  }
  void followConnections()
  workbench.onClose(() => {
    closing.abort()
    watches.close()
  })
  return {
    async 'watches.start'({ id, connection, condition }) {
      watches.start(id, condition, { connection, connectionName: connections.get(connection).name })
      return null
    },
    async 'watches.stop'({ id }) {
      watches.stop(id)
      return null
    },
    'watches.state': (_input, { signal }) => watches.state.read(signal),
    'watches.claim': async ({ id }) => watches.claim(id),
    async 'watches.dismiss'({ ids }) {
      watches.dismiss(ids)
      return null
    },
  }
}

const savedSubject = z.discriminatedUnion('kind', [
  z.object({ kind: z.literal('problem') }),
  z.object({ kind: z.literal('caught-up'), group: z.string() }),
  z.object({ kind: z.literal('lag'), group: z.string(), limit: z.number() }),
  z.object({ kind: z.literal('match'), topic: z.string() }),
])
const watchFile = z.object({
  version: z.literal(1),
  targets: z.array(z.object({ connection: z.string(), connectionName: z.string(), subject: savedSubject })),
})

/** `leftovers` were being watched when the app last quit. */
function openWatchFile({ dataDirectory, open, reportProblem }: Workbench) {
  const { folder, instance } = locateWorkspace(dataDirectory, open)
  const path = join(folder, `${instance}-watches.json`)
  const stored = tryReadJson(path)
  const save = (targets: readonly WatchTarget[]): void => {
    try {
      if (!isNewerWorkspaceFile(stored)) writeJsonFile(path, { version: 1, targets })
    } catch (error) {
      reportProblem(`the list of watches could not be saved: ${messageOf(error)}`)
    }
  }
  return { leftovers: watchFile.safeParse(stored).data?.targets ?? [], save }
}
