// The animated layer of the producer lab's drawing, which shows the inside of a producer. `Flights` tracks the records and requests that
// are moving across the drawing, and returns their current positions as particles. This file paints those on a canvas.
import { useEffect, useRef } from 'react'
import type { ProducerLabItem } from '../../../../src-main/contract/views/lab-producer.ts'
import { useLatestValue } from '../../../bridge/use-latest-value.ts'
import { prefersReducedMotion } from '../../../widgets/layout/reduced-motion.ts'
import { acknowledgement, Flights, type Particle, unpartitioned } from './flights.ts'
import { type SceneLayout, sceneWidth } from './scene-layout.ts'
import styles from './producer-lab.module.css'

/** Requests no animation frames while nothing is moving. */
export function FlightsCanvas(props: {
  /** The lab's latest report, with the records and requests since the previous one. */
  readonly item: ProducerLabItem | undefined
  readonly layout: SceneLayout
  readonly isDimmed: boolean
  /** How many requests are shown per broker at a time. */
  readonly inFlightMax: number
}) {
  const canvas = useRef<HTMLCanvasElement>(null)
  const flights = useRef(new Flights())
  const latestProps = useLatestValue(props)
  const startAnimation = useRef<() => void>(() => undefined)

  useEffect(() => {
    // 0 while no frame is requested.
    let pendingFrameId = 0
    const drawFrame = () => {
      pendingFrameId = 0
      if (canvas.current === null) return
      drawParticles(canvas.current, flights.current.particles(latestProps.current.layout, performance.now()))
      if (!flights.current.isEmpty()) pendingFrameId = requestAnimationFrame(drawFrame)
    }
    startAnimation.current = () => {
      if (pendingFrameId === 0) pendingFrameId = requestAnimationFrame(drawFrame)
    }
    return () => cancelAnimationFrame(pendingFrameId)
  }, [latestProps])

  const { item } = props
  useEffect(() => {
    if (item === undefined || prefersReducedMotion()) return
    flights.current.add(item, performance.now(), latestProps.current.inFlightMax)
    startAnimation.current()
  }, [item, latestProps])

  return <canvas ref={canvas} className={styles.flights} data-dimmed={props.isDimmed} aria-hidden />
}

const recordRadius = 5
const batchSize = { width: 7, height: 16 }

function drawParticles(canvas: HTMLCanvasElement, particles: readonly Particle[]): void {
  const context = canvas.getContext('2d')
  if (context === null) return
  const { clientWidth, clientHeight } = canvas
  const pixelRatio = devicePixelRatio
  const width = Math.round(clientWidth * pixelRatio)
  const height = Math.round(clientHeight * pixelRatio)
  if (canvas.width !== width || canvas.height !== height) Object.assign(canvas, { width, height })
  // Particles use the drawing's coordinates, in which the full width is `sceneWidth`.
  const scale = width / sceneWidth
  context.setTransform(scale, 0, 0, scale, 0, 0)
  context.clearRect(0, 0, sceneWidth, height / Math.max(scale, 0.01))
  const style = getComputedStyle(canvas)
  for (const { x, y, partition, shape } of particles) {
    context.fillStyle = style.getPropertyValue(chooseColourVariable(partition))
    context.beginPath()
    if (shape === 'record') context.arc(x, y, recordRadius, 0, 2 * Math.PI)
    else context.roundRect(x - batchSize.width / 2, y - batchSize.height / 2, batchSize.width, batchSize.height, 2)
    context.fill()
  }
}

const partitionColourCount = 6

/** Returns the name of a CSS variable. Two special partition numbers mark a record without a partition and an acknowledgement. */
function chooseColourVariable(partition: number): string {
  if (partition === unpartitioned) return '--text'
  if (partition === acknowledgement) return '--good'
  return `--p${partition % partitionColourCount}`
}
