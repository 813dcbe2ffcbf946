import type { Env } from '../../../kafka/env/env.ts'
import { TokenRefused, type KeySet } from '../../../kafka/env/token-keys.ts'

type KeysEnv = Pick<Env, 'clock' | 'logger' | 'timers' | 'tokenKeys'>

const loadTimeoutMs = 10_000
/** While there are older keys, sign-ins wait only so long for a provider that is slow. */
const refreshWaitMs = 2_000
/** While there are older keys, neither a failure nor tokens with an unknown key make them load more often than this. */
const reloadPauseMs = 10_000

interface Load {
  readonly ended: Promise<void>
  readonly endedOrSlow: Promise<void>
}

/** The keys of an identity provider. It loads one set at a time, and keeps the last good one while the provider is away. */
export class ProviderKeys {
  readonly #url: string
  readonly #refreshMs: number
  readonly #env: KeysEnv
  #keys: KeySet | undefined
  /** Why the last load failed. */
  #problem: string | undefined
  #load: Load | undefined
  #refreshAtMs = Number.NEGATIVE_INFINITY
  #askedAtMs = Number.NEGATIVE_INFINITY

  /** Loads at once, so that a wrong address shows at the start and not at the first sign-in. */
  constructor(url: string, refreshMs: number, env: KeysEnv) {
    this.#url = url
    this.#refreshMs = refreshMs
    this.#env = env
    this.#load = this.#begin()
  }

  /** Rejects with TokenRefused as long as no load has succeeded. */
  async current(): Promise<KeySet> {
    if (this.#keys === undefined) await (this.#load ??= this.#begin()).ended
    else if (this.#env.clock.monotonicMs() >= this.#refreshAtMs) await (this.#load ??= this.#begin()).endedOrSlow
    if (this.#keys === undefined) throw new TokenRefused(`the keys cannot be loaded: ${this.#problem}`)
    return this.#keys
  }

  /** For a token that no key fits: the provider may have changed its keys. */
  async newest(): Promise<KeySet> {
    const nowMs = this.#env.clock.monotonicMs()
    if (nowMs >= this.#askedAtMs + reloadPauseMs) {
      this.#askedAtMs = nowMs
      this.#load ??= this.#begin()
    }
    await this.#load?.ended
    return this.#keys ?? (await this.current())
  }

  #begin(): Load {
    const ended = this.#fetch()
    const endedOrSlow = new Promise<void>(resolve => {
      const cancel = this.#env.timers.after(refreshWaitMs, resolve)
      void ended.then(cancel).then(resolve)
    })
    return { ended, endedOrSlow }
  }

  async #fetch(): Promise<void> {
    const { clock, logger, tokenKeys } = this.#env
    try {
      this.#keys = await tokenKeys.load(this.#url, loadTimeoutMs)
      this.#problem = undefined
      this.#refreshAtMs = clock.monotonicMs() + this.#refreshMs
    } catch (error) {
      const { message } = error as Error
      const effect = this.#keys === undefined ? 'tokens are refused until the keys load' : 'the keys from before stay in use'
      if (this.#problem === undefined) logger.write('warn', 'sign-in.keys-unavailable', { error: message, effect })
      this.#problem = message
      this.#refreshAtMs = clock.monotonicMs() + Math.min(reloadPauseMs, this.#refreshMs)
    }
    this.#load = undefined
  }
}
