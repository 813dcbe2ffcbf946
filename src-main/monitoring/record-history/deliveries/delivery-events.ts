// A record's history lists what happened to one record, as reconstructed from the brokers' traffic. This file creates its events about
// Fetch responses, such as "Delivered to billing-1."
import { formatCount, plural } from '../../../shared/text/numbers.ts'
import type { DeliveryCount, HistoryEvent } from '../../../contract/views/record-history.ts'
import { clientName } from '../../../diagnosis/libraries.ts'
import { formatTimes } from '../../../diagnosis/wording.ts'
import type { FetchConnection, RecordResponse } from './partition-traffic.ts'
import { attributeToClient, createEvent } from '../record-evidence.ts'

const eventsOfKindMax = 50

/** Shortens a long list to its first events and its last one, whose text then says how many are omitted. */
export function limitEvents(events: readonly HistoryEvent[]): readonly HistoryEvent[] {
  const last = events.at(-1)
  if (last === undefined || events.length <= eventsOfKindMax) return events
  const omitted = plural(events.length - eventsOfKindMax, 'earlier event')
  return [...events.slice(0, eventsOfKindMax - 1), { ...last, text: `${last.text} Not listed: ${omitted} like this.` }]
}

/** Events without a time come last. */
export const byTime = (one: HistoryEvent, other: HistoryEvent): number =>
  (one.time?.fromMs ?? Number.MAX_VALUE) - (other.time?.fromMs ?? Number.MAX_VALUE)

/**
 * What is known about a Fetch response that covered the record:
 * - `delivered`: the consumer certainly received the record
 * - `filtered`: it was sent, but a read_committed consumer drops it
 * - `unconfirmed`: it was sent, but may not have arrived
 * - `unattributed`: it was sent to a client that may not belong to the group in question
 */
type Certainty = 'delivered' | 'filtered' | 'unconfirmed' | 'unattributed'

export function describeDelivery(
  certainty: Certainty,
  response: RecordResponse & { readonly memberId?: string | null },
): HistoryEvent {
  const { fetcher, memberId = null, time, isKnownToContainRecord } = response
  const name = clientName(fetcher.client)
  const details = { ...attributeToClient(fetcher.client), memberId, time }
  if (certainty === 'delivered') return createEvent('delivered', `Delivered to ${name}.`, details)
  if (certainty === 'filtered')
    return createEvent('filtered', `Sent to ${name}, which uses read_committed and so drops it.`, details)
  const uncertainTexts = {
    unattributed: `Sent to ${name}, which may or may not have been a consumer of this group.`,
    unconfirmed: `Sent to ${name}, which has not confirmed the response by fetching again.`,
  }
  const text = isKnownToContainRecord
    ? uncertainTexts[certainty]
    : `A response to ${name} covered its offset, but may not have contained it.`
  return createEvent('possibly-delivered', text, details)
}

/** For example, the `circumstance` "Without a known group" gives "Without a known group, kcat began to fetch at offset 40." */
export const describeStart = ({ client, firstOffset, firstMs }: FetchConnection, circumstance: string): HistoryEvent =>
  createEvent('started', `${circumstance}, ${clientName(client)} began to fetch at offset ${formatCount(firstOffset)}.`, {
    ...attributeToClient(client),
    time: { fromMs: firstMs, toMs: firstMs },
  })

/** Says how often a consumer got the record, without a subject: "fetched it 2 times", "may have received it". */
export function describeFetches({ atLeast, atMost }: DeliveryCount, verb: 'fetched' | 'received'): string {
  if (atLeast === 0) return `may have ${verb} it${atMost !== null && atMost > 1 ? ` up to ${formatTimes(atMost)}` : ''}`
  if (atMost === null) return `${verb} it at least ${formatTimes(atLeast)}`
  return `${verb} it ${atLeast < atMost ? `${formatCount(atLeast)} to ` : ''}${formatTimes(atMost)}`
}
