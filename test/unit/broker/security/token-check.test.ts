import { generateKeyPairSync, sign } from 'node:crypto'
import { describe, expect, it } from 'vitest'
import type { TokenRules } from '../../../../broker-core/broker/config/sign-in-config.ts'
import { tokenCheck } from '../../../../broker-core/broker/security/sign-in/token-check.ts'
import { nodeTimers } from '../../../../broker-core/kafka/env/node/timers.ts'
import { nodeTokenKeys } from '../../../../broker-core/kafka/env/node/security/token-keys.ts'
import type { KeySet } from '../../../../broker-core/kafka/env/token-keys.ts'

const pairs = { old: generateKeyPairSync('ed25519'), new: generateKeyPairSync('ed25519') }
type KeyName = keyof typeof pairs
const nowSeconds = 1_800_000_000
const hourMs = 3_600_000
const encoded = (value: object) => Buffer.from(JSON.stringify(value)).toString('base64url')

function token(kid: KeyName, claims: object = {}): string {
  const all = { sub: 'dan', iss: 'idp', aud: 'kafka', iat: nowSeconds, exp: nowSeconds + 60, ...claims }
  const content = `${encoded({ alg: 'EdDSA', kid })}.${encoded(all)}`
  return `${content}.${sign(null, Buffer.from(content), pairs[kid].privateKey).toString('base64url')}`
}

const rules: TokenRules = {
  keysUrl: 'https://idp.example/keys',
  refreshMs: hourMs,
  issuer: 'idp',
  audiences: ['kafka'],
  userClaim: 'sub',
  clockSkewMs: 30_000,
  scopeClaim: 'scope',
  scopes: [],
}

/** A listener whose identity provider and clock the test moves. */
function scene(state: KeyName | 'away', own: Partial<TokenRules> = {}) {
  const world = {
    state: state as KeyName | 'away' | 'silent',
    elapsedMs: 0,
    loads: 0,
    warnings: [] as unknown[],
    timeUp: () => {},
  }
  const load = (): Promise<KeySet> => {
    world.loads += 1
    if (world.state === 'silent') return new Promise(() => {})
    if (world.state === 'away') return Promise.reject(new Error('status 503'))
    return Promise.resolve({ keys: [{ ...pairs[world.state].publicKey.export({ format: 'jwk' }), kid: world.state }] })
  }
  const after = (_ms: number, run: () => void) => {
    world.timeUp = run
    return () => {}
  }
  const env = {
    clock: { nowMs: () => nowSeconds * 1000, monotonicMs: () => world.elapsedMs },
    logger: { write: (_level: string, _event: string, fields?: unknown) => void world.warnings.push(fields) },
    timers: { ...nodeTimers, after },
    tokenKeys: { ...nodeTokenKeys, load },
  }
  return { world, check: tokenCheck({ ...rules, ...own }, env) }
}

const dan = { name: 'dan', expiresAtMs: (nowSeconds + 60) * 1000 }

describe('SEC-05: a signed token', () => {
  it.each([
    ['no time of expiry', { exp: undefined }],
    ['no time of issue', { iat: undefined }],
    ['expired at 2027-01-15', { exp: nowSeconds - 30 }],
    ['one of the clocks may be wrong', { nbf: nowSeconds + 31 }],
    ['nbf in the token is not a time', { nbf: 1e300 }],
    ['names no user', { sub: undefined }],
    ['another issuer', { iss: 'them' }],
    ['another audience', { aud: ['wiki'] }],
  ])('is refused with its reason: %s', async (reason, claims) => {
    await expect(scene('old').check(token('old', claims))).rejects.toThrow(reason)
  })

  it('may be off by the allowed difference of clocks', async () => {
    const late = token('old', { nbf: nowSeconds + 30, exp: nowSeconds - 29 })
    expect(await scene('old').check(late)).toMatchObject({ name: 'dan' })
  })

  it('must have no audience where none is expected', async () => {
    const { check } = scene('old', { audiences: [] })
    await expect(check(token('old'))).rejects.toThrow('this listener expects none')
    expect(await check(token('old', { aud: undefined }))).toEqual(dan)
  })
})

describe('the identity provider', () => {
  it('is away at the start: that is said once, and tokens get in as soon as it is back', async () => {
    const { check, world } = scene('away')
    await expect.poll(() => world.warnings).toEqual([{ error: 'status 503', effect: 'tokens are refused until the keys load' }])
    await expect(check(token('old'))).rejects.toThrow('the keys cannot be loaded: status 503')
    world.state = 'old'
    expect(await check(token('old'))).toEqual(dan)
    expect(world.warnings).toHaveLength(1)
  })

  it('goes away: its keys stay through a foreign token and a refresh, and it is not asked for every token', async () => {
    const { check, world } = scene('old')
    await check(token('old'))
    world.state = 'away'
    for (const elapsedMs of [20_000, 2 * hourMs]) {
      world.elapsedMs = elapsedMs
      for (let round = 0; round < 3; round++) {
        await expect(check(token('new'))).rejects.toThrow('no key')
        expect(await check(token('old'))).toEqual(dan)
      }
    }
    expect(world.loads).toBe(4)
    expect(world.warnings).toEqual([{ error: 'status 503', effect: 'the keys from before stay in use' }])
  })

  it('stops answering: good tokens do not wait for it to the end', async () => {
    const { check, world } = scene('old')
    await check(token('old'))
    Object.assign(world, { state: 'silent', elapsedMs: hourMs })
    const waiting = check(token('old'))
    world.timeUp()
    expect([await waiting, await check(token('old'))]).toEqual([dan, dan])
  })

  it('changes its keys: the first token with the new one gets in, and the old one is over', async () => {
    const { check, world } = scene('old')
    await check(token('old'))
    world.state = 'new'
    expect(await Promise.all([check(token('new')), check(token('new'))])).toEqual([dan, dan])
    await expect(check(token('old'))).rejects.toThrow('no key')
  })

  it('withdraws a key: it is over after the time of refresh', async () => {
    const { check, world } = scene('old')
    await check(token('old'))
    Object.assign(world, { state: 'new', elapsedMs: hourMs })
    await expect(check(token('old'))).rejects.toThrow('no key')
  })
})
