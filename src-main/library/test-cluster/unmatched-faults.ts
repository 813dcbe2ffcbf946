import { normalizeFault } from '../../../broker-core/traffic/faults/error-rules.ts'
import type { Fault } from '../../../broker-core/traffic/faults/fault.ts'
import type { FaultView } from '../../contract/views/faults.ts'

/**
 * Emits a process warning for each fault that matched no client. Tests often add a fault before they start their application, so this
 * waits until the fault is over. A fault that Kafka could not produce is reported at once.
 */
export function trackUnmatchedFaults(list: () => Promise<readonly FaultView[]>) {
  const ids = new Set<number>()
  const warn = async (isOver: (fault: FaultView) => boolean): Promise<void> => {
    if (ids.size === 0) return
    // A warning must not keep a broken cluster from stopping.
    const faults = await list().catch(() => [])
    for (const { id, sentence, warning } of faults.filter(isOver))
      if (ids.delete(id) && warning !== undefined)
        process.emitWarning(`A fault hit no request: ${sentence} ${warning}`, 'BrokerbenchWarning')
  }
  return {
    track(given: Fault, added: FaultView): FaultView {
      const { warning } = normalizeFault(given)
      if (warning !== undefined) process.emitWarning(warning, 'BrokerbenchWarning')
      if (added.warning !== warning) ids.add(added.id)
      return added
    },
    warnOfEnded: () => warn(({ ended }) => ended !== null),
    warnOfAll: () => warn(() => true),
  }
}
