import { normalizeFault } from '../../../broker-core/traffic/faults/error-rules.ts'
import type { Fault } from '../../../broker-core/traffic/faults/fault.ts'
import type { FaultView } from '../../contract/views/faults.ts'

/**
 * Emits a process warning for each injected fault that never affected a request, for example because of a mistyped client id.
 * The cluster attaches a `warning` to a fault that matches no known client, and removes it at the first hit. Tests often add a fault
 * before they start their application, so that warning is emitted only if it is still there when the fault is over.
 */
export function trackUnmatchedFaults(listFaults: () => Promise<readonly FaultView[]>) {
  const unmatchedIds = new Set<number>()
  const warn = async (isOver: (fault: FaultView) => boolean): Promise<void> => {
    if (unmatchedIds.size === 0) return
    // A warning must not keep a broken cluster from stopping.
    const faults = await listFaults().catch(() => [])
    for (const { id, sentence, warning } of faults.filter(isOver))
      if (unmatchedIds.delete(id) && warning !== undefined)
        process.emitWarning(`A fault hit no request: ${sentence} ${warning}`, 'BrokerbenchWarning')
  }
  return {
    /** Call this for each new fault, as the test requested it and as the cluster added it. Returns `added`. */
    track(requested: Fault, added: FaultView): FaultView {
      // A fault that could never occur in Kafka has a warning too. That one is emitted at once.
      const { warning: unrealisticWarning } = normalizeFault(requested)
      if (unrealisticWarning !== undefined) process.emitWarning(unrealisticWarning, 'BrokerbenchWarning')
      const matchesNoClient = added.warning !== unrealisticWarning
      if (matchesNoClient) unmatchedIds.add(added.id)
      return added
    },
    warnOfEnded: () => warn(({ ended }) => ended !== null),
    warnOfAll: () => warn(() => true),
  }
}
