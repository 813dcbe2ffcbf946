import { durationOfResetMs } from '../../kafka/model/offset-reset.ts'

/** The settings of a group that the leaders of its partitions follow (KIP-1240). */
export interface ShareSettings {
  readonly lockDurationMs: number
  readonly deliveryCountLimit: number
  readonly recordLocksMax: number
  readonly offsetReset: 'earliest' | 'latest' | { readonly backMs: number }
  readonly readsCommitted: boolean
  readonly mayRenew: boolean
}

/** `own` are the settings of the group. The controller has checked them, but a broker's bounds may have changed since. */
export function shareSettingsOf(own: ReadonlyMap<string, string>, brokerNumber: (property: string) => number): ShareSettings {
  const text = (name: string) => own.get(`share.${name}`)?.trim()
  const number = (name: string): number => {
    const given = text(name)
    if (given === undefined) return brokerNumber(`group.share.${name}`)
    return Math.min(Math.max(Number(given), brokerNumber(`group.share.min.${name}`)), brokerNumber(`group.share.max.${name}`))
  }
  const reset = text('auto.offset.reset') ?? 'latest'
  const backMs = durationOfResetMs(reset)
  return {
    lockDurationMs: number('record.lock.duration.ms'),
    deliveryCountLimit: number('delivery.count.limit'),
    recordLocksMax: number('partition.max.record.locks'),
    offsetReset: backMs === undefined ? (reset.toLowerCase() === 'earliest' ? 'earliest' : 'latest') : { backMs },
    readsCommitted: text('isolation.level')?.toLowerCase() === 'read_committed',
    mayRenew: text('renew.acknowledge.enable')?.toLowerCase() !== 'false',
  }
}
