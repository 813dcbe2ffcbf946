import { refused } from '../../base/failures.ts'
import type { ClusterSettings, SettingsResult } from '../../../broker-core/broker/cluster/broker.ts'
import { pollUntil } from '../../local-cluster/metadata-sync.ts'
import type { ClusterHost } from '../../local-cluster/cluster-host.ts'

type Host = Pick<ClusterHost, 'view' | 'broker' | 'faults'>

/** The ACLs, users, quotas and settings that every test begins with. */
export class Baseline {
  readonly #host: Host
  #settings: ClusterSettings | undefined

  constructor(host: Host) {
    this.#host = host
  }

  /** Replaces the baseline with what the cluster has now. Changes nothing in the cluster. */
  async set(): Promise<void> {
    const controllers = this.#host.view.value.brokers.filter(broker => broker.isVoter)
    const down = controllers.filter(broker => !['running', 'starting'].includes(broker.state)).map(broker => broker.brokerId)
    const lacksMajority = 2 * down.length >= controllers.length
    if (lacksMajority)
      throw refused(
        `setBaseline() needs a majority of the brokers to be running: call restartBroker() first (down: ${down.join(', ')})`,
      )
    this.#settings = (await this.#callController()).settings
  }

  /** Undoes all changes since the baseline was set. If none was set yet, the current settings become the baseline. */
  async restore(): Promise<void> {
    const { problems, settings } = await this.#callController(this.#settings)
    this.#settings ??= settings
    if (problems.length > 0) throw new Error(`could not restore the settings of the baseline: ${problems.join('; ')}`)
  }

  /**
   * Returns the settings of the active controller, and then replaces them if `replacement` is given. It calls the brokers' threads instead
   * of their ports, so ACLs, quotas and faults on requests have no effect.
   */
  async #callController(replacement?: ClusterSettings): Promise<SettingsResult> {
    const host = this.#host
    let result: SettingsResult | undefined
    const hasResponded = async () => {
      // A broker that is frozen by a `pause` fault would not respond.
      const pausedIds = host.faults
        .list()
        .flatMap(({ ended, fault }) => (ended === null && fault.pause === true ? [fault.broker] : []))
      const brokers = host.view.value.brokers.filter(({ brokerId }) => !pausedIds.includes(brokerId))
      const results = await Promise.all(brokers.map(({ brokerId }) => host.broker(brokerId).settings(replacement)))
      // Every broker except the active controller returns undefined.
      result = results.find(it => it !== undefined)
      return result !== undefined
    }
    await pollUntil(hasResponded, 'no broker has become the active controller')
    return result as SettingsResult
  }
}
