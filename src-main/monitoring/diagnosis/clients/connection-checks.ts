import type { ObservedClient } from '../../../../broker-core/traffic/clients.ts'
import type { MetadataActivity } from '../../../../broker-core/traffic/metadata-requests.ts'
import { mergeCounts, perActiveSecond } from '../../../../broker-core/traffic/tally.ts'
import { formatRate, plural } from '../../../shared/text/numbers.ts'
import { clientName } from '../libraries.ts'
import { formatTimes } from '../wording.ts'
import { clientDraft, type Check, rowsOfClient, toOccurrences } from './client-context.ts'

/** Requests that any broker can serve, including the bootstrap broker. */
const bootstrapApis = new Set(['Metadata', 'FindCoordinator', 'InitProducerId', 'SaslHandshake', 'SaslAuthenticate'])
/** The number of distinct seconds with such requests. A script or test that waits for a topic is done sooner. */
const secondsMin = 5

const staysAtBootstrap = (client: ObservedClient): boolean =>
  client.counts.errors.total === 0 && client.apis.every(it => bootstrapApis.has(it.api))

/** Excludes tools that only list topics and are run repeatedly: they open a connection per request and send nothing else. */
const isRealClient = ({ apis, counts }: ObservedClient, { counts: { ofKnown } }: MetadataActivity): boolean =>
  apis.some(({ api, count }) => api === 'FindCoordinator' && count.seconds >= secondsMin) ||
  (ofKnown.seconds >= secondsMin && (ofKnown.total > counts.opened.total * 3 || apis.some(it => it.api === 'InitProducerId')))

export const onlyMetadata: Check = ({ clientOf, activity }) =>
  activity.metadataRequests.flatMap(row => {
    const client = clientOf(row)
    const { ofUnknown, soonAgain } = row.counts
    if (soonAgain.seconds < secondsMin || ofUnknown.total > 0 || !staysAtBootstrap(client) || !isRealClient(client, row))
      return []
    return clientDraft([client], {
      id: 'only-metadata',
      role: 'symptom',
      level: 'risk',
      harmless: 'This is harmless if it only monitors the cluster.',
      sentence: `${clientName(client)} requests metadata but never produces or consumes.`,
      evidence: `It was told ${plural(soonAgain.total + 1, 'time')} to connect to ${row.addresses.join(', ')}. It probably cannot reach these addresses.`,
      cure: 'Advertise addresses that the client can reach (advertised.listeners). Forwarding the bootstrap port is not enough.',
      sinceMs: soonAgain.firstMs,
    })
  })

const wrongPortTexts = {
  http: {
    does: 'sends HTTP to a Kafka port',
    why: 'Brokers speak only the Kafka protocol, and close such connections.',
    cure: 'Use a Kafka client for this port. If the request was meant for the schema registry or a REST proxy, correct its URL.',
  },
  controller: {
    does: "connects to a controller's port",
    why: 'Controllers do not serve Metadata, Produce or Fetch requests.',
    cure: "Set bootstrap.servers to the brokers' addresses.",
  },
}

export const wrongPort: Check = ({ activity }) =>
  activity.wrongPorts.map(({ kind, host, clientId, count }) => ({
    id: 'wrong-port',
    of: `${kind} ${host} ${clientId}`,
    role: 'error',
    level: 'risk',
    harmless: 'This is harmless if it is a health check or a port scan.',
    sentence: `${clientId || `A client at ${host}`} ${wrongPortTexts[kind].does}.`,
    evidence: `It tried ${formatTimes(count.total)}. ${wrongPortTexts[kind].why}`,
    cure: wrongPortTexts[kind].cure,
    about: { kind: 'cluster' },
    clients: clientId === '' ? [] : [clientId],
    ...toOccurrences(count),
  }))

const stormPerSecondMin = 2

export const metadataStorm: Check = ({ clientOf, activity }) =>
  activity.metadataRequests.flatMap(row => {
    const client = clientOf(row)
    const { ofAll, ofKnown } = row.counts
    const requested = mergeCounts(ofAll, ofKnown)
    const now = perActiveSecond(requested)
    // Clients legitimately refresh metadata when they connect, for each new topic, and after errors such as a moved leader or a lost broker.
    const reasons = client.counts.opened.total + client.counts.errors.total + rowsOfClient(activity.produced, client.key).length
    const isUnprompted = requested.total > Math.max(reasons, client.connections) * 5
    if (requested.seconds < secondsMin || now < stormPerSecondMin || !isUnprompted) return []
    if (ofAll.total === 0 && staysAtBootstrap(client)) return []
    return clientDraft([client], {
      id: 'metadata-storm',
      role: 'advice',
      level: 'hint',
      sentence: `${clientName(client)} requests metadata at ${formatRate(now)}.`,
      evidence: `It sent ${plural(requested.total, 'request')}${ofAll.total > 0 ? `, ${ofAll.total === requested.total ? 'each' : ofAll.total} of them for all topics` : ''}. Clients refresh their metadata automatically.`,
      cure: 'Do not list or describe topics for each record, and remove any setting that shortens the refresh interval.',
      cost: { unit: 'requests/s', now, cured: null },
      sinceMs: requested.firstMs,
    })
  })
