import { brokerValue, type BrokerLayers } from '../config-layers.ts'
import type { QuotaWindow } from './rate.ts'

/** The subject of the rates: clients and connections, followers, moves between directories, changes at the controller. */
type Counted = '' | 'replication.' | 'alter.log.dirs.replication.' | 'controller.'

/** QUO-03: number and length of samples from `server.properties`, for one kind of rate. */
export const rateWindow = (layers: BrokerLayers, counted: Counted): QuotaWindow => ({
  samplesMax: Number(brokerValue(layers, `${counted}quota.window.num`)),
  sampleMs: Number(brokerValue(layers, `${counted}quota.window.size.seconds`)) * 1000,
})
