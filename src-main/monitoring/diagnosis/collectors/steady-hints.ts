import { type Draft, toDraftKey } from '../finding.ts'

const hintHeldMs = 20_000

/** Hints depend on rates that fluctuate around their thresholds. Each hint is held for a while, so that it does not flap. */
export class SteadyHints {
  readonly #heldHints = new Map<string, { readonly hint: Draft; readonly atMs: number }>()

  /** Returns the current findings and the hints that are still held. Hints come last, in the order in which they first appeared. */
  update(findings: readonly Draft[], nowMs: number): Draft[] {
    for (const hint of findings) if (hint.level === 'hint') this.#heldHints.set(toDraftKey(hint), { hint, atMs: nowMs })
    for (const [key, { atMs }] of this.#heldHints) if (Math.abs(nowMs - atMs) >= hintHeldMs) this.#heldHints.delete(key)
    const hints = [...this.#heldHints.values()].map(({ hint }) => hint)
    return [...findings.filter(it => it.level !== 'hint'), ...hints]
  }
}
