import { prefersReducedMotion } from '../widgets/reduced-motion.ts'
import { rangeBetween } from './axis-range.ts'
import type { AxisRange } from './axis-range.ts'

/** What a glide needs of the browser. */
export interface Frames {
  /** Runs a function before the next frame, with a time in milliseconds. Returns a function that prevents it. */
  readonly nextFrame: (run: (atMs: number) => void) => () => void
  /** Whether changes happen at once instead of smoothly. */
  readonly isCalm: () => boolean
}

export const browserFrames: Frames = {
  nextFrame: run => {
    const frame = requestAnimationFrame(run)
    return () => cancelAnimationFrame(frame)
  },
  isCalm: prefersReducedMotion,
}

/** How fast a range approaches its target: the time for two thirds of the way. */
const easeMs = 55
const frameMs = 1_000 / 60
/** No screen shows a difference below this share of the axis. */
const unseenShare = 1 / 4_000

/** Moves the visible part of an axis smoothly, so that people can follow it. The target may change on the way. */
export class AxisGlide {
  readonly #frames: Frames
  readonly #show: (range: AxisRange, hasArrived: boolean) => void
  #target: AxisRange | null = null
  #cancelFrame = () => {}

  constructor(frames: Frames, show: (range: AxisRange, hasArrived: boolean) => void) {
    this.#frames = frames
    this.#show = show
  }

  /** Null while nothing moves. */
  get target(): AxisRange | null {
    return this.#target
  }

  start(shown: AxisRange, target: AxisRange): void {
    const isMoving = this.#target !== null
    this.#target = target
    if (this.#frames.isCalm()) this.arrive()
    else if (!isMoving) this.#cancelFrame = this.#frames.nextFrame(atMs => this.#move(shown, atMs - frameMs, atMs))
  }

  /** Ends a movement at its target. */
  arrive(): void {
    const target = this.#target
    this.stop()
    if (target !== null) this.#show(target, true)
  }

  /** Ends a movement where it is. */
  stop(): void {
    this.#cancelFrame()
    this.#target = null
  }

  #move(shown: AxisRange, beforeMs: number, atMs: number): void {
    if (this.#target === null) return
    const { from, to } = this.#target
    const range = rangeBetween(shown, this.#target, 1 - Math.exp(-Math.max(1, atMs - beforeMs) / easeMs))
    const isThere = Math.max(Math.abs(range.from - from), Math.abs(range.to - to)) <= (to - from) * unseenShare
    // Far from zero, a step can be smaller than what a number can hold.
    if (isThere || (range.from === shown.from && range.to === shown.to)) return this.arrive()
    this.#show(range, false)
    this.#cancelFrame = this.#frames.nextFrame(nextMs => this.#move(range, atMs, nextMs))
  }
}
