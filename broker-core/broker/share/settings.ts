import { durationOfResetMs } from '../../kafka/model/offset-reset.ts'

/** The settings of a share group that the partition leaders apply (KIP-1240). */
export interface ShareSettings {
  readonly lockDurationMs: number
  readonly deliveryCountLimit: number
  readonly recordLocksMax: number
  /** `backMs` is the duration of `by_duration:…`. */
  readonly offsetReset: 'earliest' | 'latest' | { readonly backMs: number }
  readonly readsCommitted: boolean
  /** Whether members may renew their locks on acquired records. */
  readonly mayRenew: boolean
}

/**
 * Reads a group's `share.*` configs, with the broker's `group.share.*` configs as the defaults for numbers. Numbers are clamped to the
 * broker's minimum and maximum, which may have changed since the controller validated them.
 */
export function shareSettingsOf(
  groupConfigs: ReadonlyMap<string, string>,
  readBrokerNumber: (property: string) => number,
): ShareSettings {
  const readText = (name: string) => groupConfigs.get(`share.${name}`)?.trim()
  const readNumber = (name: string): number => {
    const given = readText(name)
    if (given === undefined) return readBrokerNumber(`group.share.${name}`)
    return Math.min(
      Math.max(Number(given), readBrokerNumber(`group.share.min.${name}`)),
      readBrokerNumber(`group.share.max.${name}`),
    )
  }
  const resetPolicy = readText('auto.offset.reset') ?? 'latest'
  const backMs = durationOfResetMs(resetPolicy)
  const resetPosition = resetPolicy.toLowerCase() === 'earliest' ? 'earliest' : 'latest'
  return {
    lockDurationMs: readNumber('record.lock.duration.ms'),
    deliveryCountLimit: readNumber('delivery.count.limit'),
    recordLocksMax: readNumber('partition.max.record.locks'),
    offsetReset: backMs === undefined ? resetPosition : { backMs },
    readsCommitted: readText('isolation.level')?.toLowerCase() === 'read_committed',
    mayRenew: readText('renew.acknowledge.enable')?.toLowerCase() !== 'false',
  }
}
