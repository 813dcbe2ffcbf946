import { expect, it } from 'vitest'
import { securityLog } from '../../../../broker-core/broker/security/security-events.ts'

function log() {
  const time = { ms: 0 }
  const reasons: unknown[] = []
  const events = securityLog(
    { write: (_level, _event, fields) => void reasons.push(fields?.['reason']) },
    { nowMs: () => time.ms, monotonicMs: () => time.ms },
  )
  return { time, reasons, events }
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

it('clients are counted with their open connections, and not without end', () => {
  const { events } = log()
  events.signedIn(refused, () => false)
  events.signedIn(refused, () => true)
  events.signInRefused(refused)
  events.signInRefused({ ...refused, clientId: 'gone' })
  expect(events.clients.report()).toMatchObject([{ connections: 1, refusal: { count: 1 } }, { clientId: 'gone' }])
  events.clients.beginAgain()
  expect(events.clients.report()).toMatchObject([{ clientId: 'shop', refusal: null }])
  for (let index = 0; index < 500; index += 1) events.signInRefused({ ...refused, user: `user ${index}` })
  expect(events.clients.report()).toHaveLength(200)
})
