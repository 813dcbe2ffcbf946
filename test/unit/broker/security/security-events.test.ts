import { expect, it } from 'vitest'
import { securityLog } from '../../../../broker-core/broker/security/security-events.ts'
import { nodeCompression } from '../../../../broker-core/kafka/env/node/codecs/compression.ts'
import { closedDuringHandshake } from '../../../../broker-core/kafka/env/network.ts'
import { Traffic } from '../../../../broker-core/traffic/traffic.ts'
import { findCertificateRejections } from '../../../../src-main/local-cluster/security/merge-reports.ts'
import { isExpectedRejection, toBrokerNotice } from '../../../../src-main/local-cluster/brokers/broker-notice.ts'

function log() {
  const time = { ms: 0 }
  const reasons: unknown[] = []
  const notices: string[] = []
  const clock = { nowMs: () => time.ms, monotonicMs: () => time.ms }
  const events = securityLog(
    {
      write(level, event, fields = {}) {
        reasons.push(fields['reason'])
        if (level !== 'info' && !isExpectedRejection({ level, event, fields }))
          notices.push(toBrokerNotice({ level, event, fields }, false)?.detail ?? '')
      },
    },
    clock,
    new Traffic({ clock, compression: nodeCompression, topicNames: () => undefined, isNode: () => false }),
  )
  return { time, reasons, notices, events }
}

const refused = { client: '10.0.0.1:5', clientId: 'shop', listener: 'L', mechanism: '', user: 'app', reason: 'wrong password' }

it('a silent connection is a health check, and many are reported once', () => {
  const { events, reasons } = log()
  events.stayedSilent('10.0.0.1:5', 'L')
  expect(reasons).toEqual([])
  for (let port = 0; port < 1_000; port += 1) events.stayedSilent(`10.0.0.1:${port}`, 'L')
  expect(reasons).toEqual(['many connections were opened and never began to sign in'])
})

it('right after a listener has changed, its refusals are not reported', () => {
  const { events, reasons, time } = log()
  events.listenerChanged('L')
  events.signInRefused(refused)
  expect(reasons).toEqual([])
  time.ms = 500
  events.signInRefused(refused)
  expect(reasons).toEqual(['wrong password'])
})

it('a refusal that repeats, or that an injected fault causes, is an event but no further message', () => {
  const { events, notices, reasons, time } = log()
  for (time.ms = 0; time.ms < 30_000; time.ms += 1_000) events.signInRefused(refused)
  events.hasFault = true
  events.signInRefused({ ...refused, user: 'other' })
  expect(reasons).toHaveLength(4)
  expect(notices).toEqual(['refused app at 10.0.0.1:5 on listener L: wrong password'])
})

const peer = (connectionId: number, address = '10.0.0.1') => {
  const listeners: ((end: { by: 'client' }) => void)[] = []
  return {
    connectionId,
    principal: 'User:app',
    remoteAddress: `${address}:${connectionId}`,
    isClosed: () => false,
    whenClosed: (listener: (typeof listeners)[number]) => void listeners.push(listener),
    close: () => listeners[0]?.({ by: 'client' }),
  }
}

it('clients are counted with their open connections, and not without end', () => {
  const { events, time } = log()
  const [stays, leaves, gone] = [peer(1), peer(2), peer(3)]
  for (const one of [stays, leaves]) events.signedIn(one, 'shop')
  events.signedIn(gone, 'gone')
  for (const one of [leaves, gone]) one.close()
  events.signInRefused(refused)
  expect(events.clients.activity().clients).toMatchObject([{ connections: 1 }, { connections: 0 }, { refusal: { count: 1 } }])
  events.clients.beginAgain()
  for (time.ms of [7, 8]) events.signedIn(peer(time.ms), 'shop')
  expect(events.clients.activity().clients).toMatchObject([{ clientId: 'shop', refusal: null, backAtMs: 7, lastSignInMs: 8 }])
  for (let index = 0; index < 500; index += 1) events.signInRefused({ ...refused, user: `user ${index}` })
  expect(events.clients.activity().clients.length).toBeLessThanOrEqual(201)
})

it.each([
  ['nobody signs in', null, 20_000, 1],
  ['it may still sign in', null, 11_000, 0],
  ['it signs in a moment later', { atMs: 10_050, address: '10.0.0.1' }, 20_000, 0],
  ['it has signed in a moment before', { atMs: 9_950, address: '10.0.0.1' }, 20_000, 0],
  ['another client from there signed in long before', { atMs: 1_000, address: '10.0.0.1' }, 20_000, 1],
  ['a client from another address signs in', { atMs: 10_050, address: '10.0.0.2' }, 20_000, 1],
])('a connection that is closed during its TLS handshake, when %s', (_, signIn, nowMs, refusals) => {
  const { events, notices, time } = log()
  time.ms = 10_000
  events.signInRefused({ ...refused, clientId: '', user: '', reason: closedDuringHandshake })
  time.ms = signIn?.atMs ?? 0
  if (signIn !== null) events.signedIn(peer(1, signIn.address), 'shop')
  expect(findCertificateRejections(events.clients.activity(), nowMs)).toHaveLength(refusals)
  expect(notices).toEqual([])
})

it.each([
  [1, 0],
  [3, 3],
])('of %i abandoned handshakes, %i count after another client has authenticated much later', (attempts, refusals) => {
  const { events, time } = log()
  for (time.ms = 1_000; time.ms <= attempts * 1_000; time.ms += 1_000)
    events.signInRefused({ ...refused, clientId: '', user: '', reason: closedDuringHandshake })
  time.ms = 60_000
  events.signedIn(peer(1), 'shop')
  expect(findCertificateRejections(events.clients.activity(), 70_000)).toHaveLength(refusals)
})

it('spare connections stay excused after any number of later authentications', () => {
  const { events, time } = log()
  for (time.ms = 0; time.ms < 3_000_000; time.ms += 3_000) {
    events.signedIn(peer(time.ms), 'shop')
    if (time.ms < 12_000) events.signInRefused({ ...refused, clientId: '', user: '', reason: closedDuringHandshake })
  }
  expect(findCertificateRejections(events.clients.activity(), time.ms)).toEqual([])
})
