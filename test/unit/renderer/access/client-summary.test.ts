import { expect, it } from 'vitest'
import type { ClientView, InjectedFaultView } from '../../../../src-main/contract/views/local-cluster.ts'
import { summarizeClient, isLockedOut } from '../../../../src-renderer/features/access/client-summary.ts'

const running: InjectedFaultView = { mishap: { kind: 'wrong-host-name' }, sinceMs: 10_000, untilMs: null }
const ended: InjectedFaultView = { ...running, untilMs: 20_000 }
const ofAnother: InjectedFaultView = { ...running, mishap: { kind: 'changed-password', user: 'other' } }
const refusal = { step: 'sign-in', reason: 'wrong password', count: 4, firstMs: 10_000, lastMs: 19_000 } as const
const before = {
  host: '127.0.0.1',
  clientId: 'shop',
  user: 'app',
  connections: 0,
  lastSignInMs: 5_000,
  backAtMs: null,
  refusal: null,
}

it.each<[Partial<ClientView>, InjectedFaultView | null, number, RegExp]>([
  [{ connections: 1 }, null, 20_000, /^Connected/],
  [{}, running, 20_000, /^Lost its connections/],
  [{ connections: 1 }, ofAnother, 20_000, /^Connected/],
  [{ connections: 1, lastSignInMs: 11_000 }, running, 20_000, /does not verify the host name/],
  [{ connections: 1, lastSignInMs: 50_000, backAtMs: 35_000 }, ended, 60_000, /^Reconnected after 25 s/],
  [{ connections: 1, lastSignInMs: 11_000, backAtMs: 11_000 }, ended, 60_000, /^Connected/],
  [{ connections: 1, lastSignInMs: 35_000 }, ended, 60_000, /^Connected/],
  [{ user: '', refusal }, ended, 60_000, /^Exited during the fault/],
  [{ refusal }, running, 20_000, /^Rejected 4 times, most recently just now: wrong password. Still retrying/],
  [{ refusal }, running, 60_000, /No longer retrying/],
  [{ refusal }, ended, 60_000, /^Has not reconnected/],
  [{ refusal, connections: 1, lastSignInMs: 21_000 }, ended, 60_000, /^Reconnected/],
  [{ refusal: { ...refusal, step: 'permission', lastMs: 59_000 }, connections: 1 }, ended, 60_000, /Still retrying/],
])('%j', (client, fault, nowMs, text) => {
  expect(summarizeClient({ ...before, ...client }, fault, nowMs).text).toMatch(text)
})

it('does not report a lockout for rejections that ended with a fault', () => {
  expect([running, ended].map(injected => isLockedOut({ ...before, refusal }, injected, 21_000))).toEqual([true, false])
})
