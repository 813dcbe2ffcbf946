import { prefersReducedMotion } from '../widgets/layout/reduced-motion.ts'
import { rangeBetween, type AxisRange } from './axis-range.ts'

/** The browser APIs that the animation depends on, so that tests can replace them. */
export interface Frames {
  /** Schedules a callback for the next frame and passes it the time in milliseconds. Returns a function that cancels it. */
  readonly nextFrame: (run: (atMs: number) => void) => () => void
  /** Whether to skip the animation. */
  readonly isMotionReduced: () => boolean
}

export const browserFrames: Frames = {
  nextFrame: run => {
    const frame = requestAnimationFrame(run)
    return () => cancelAnimationFrame(frame)
  },
  isMotionReduced: prefersReducedMotion,
}

/** The time constant of the easing: about two thirds of the remaining distance are covered in this time. */
const easeMs = 55
const frameMs = 1_000 / 60
/** A difference below this fraction of the axis is invisible on any screen. */
const invisibleFraction = 1 / 4_000

/** Animates the visible range of an axis, so that users can follow the change. The target may change during the animation. */
export class AxisGlide {
  readonly #frames: Frames
  readonly #show: (range: AxisRange, hasArrived: boolean) => void
  #target: AxisRange | null = null
  #cancelFrame = () => {}

  constructor(frames: Frames, show: (range: AxisRange, hasArrived: boolean) => void) {
    this.#frames = frames
    this.#show = show
  }

  /** Null while no animation is running. */
  get target(): AxisRange | null {
    return this.#target
  }

  /** Starts an animation from the range that is `shown`. If one is already running, only its target changes. */
  start(shown: AxisRange, target: AxisRange): void {
    const isMoving = this.#target !== null
    this.#target = target
    if (this.#frames.isMotionReduced()) this.arrive()
    else if (!isMoving) this.#cancelFrame = this.#frames.nextFrame(atMs => this.#move(shown, atMs - frameMs, atMs))
  }

  /** Stops the animation and jumps to its target. */
  arrive(): void {
    const target = this.#target
    this.stop()
    if (target !== null) this.#show(target, true)
  }

  /** Stops the animation at its current position. */
  stop(): void {
    this.#cancelFrame()
    this.#target = null
  }

  /** Shows one frame, and schedules the next. */
  #move(shown: AxisRange, previousFrameMs: number, atMs: number): void {
    if (this.#target === null) return
    const { from, to } = this.#target
    const elapsedMs = Math.max(1, atMs - previousFrameMs)
    const coveredShare = 1 - Math.exp(-elapsedMs / easeMs)
    const range = rangeBetween(shown, this.#target, coveredShare)
    const remainingDistance = Math.max(Math.abs(range.from - from), Math.abs(range.to - to))
    const hasArrived = remainingDistance <= (to - from) * invisibleFraction
    // Far from zero, a step can be lost to floating-point precision.
    const isStuck = range.from === shown.from && range.to === shown.to
    if (hasArrived || isStuck) return this.arrive()
    this.#show(range, false)
    this.#cancelFrame = this.#frames.nextFrame(nextMs => this.#move(range, atMs, nextMs))
  }
}
