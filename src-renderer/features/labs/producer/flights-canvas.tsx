import { useEffect, useRef } from 'react'
import type { ProducerLabItem } from '../../../../src-main/contract/views/lab-producer.ts'
import { useLatestValue } from '../../../bridge/use-latest-value.ts'
import { prefersReducedMotion } from '../../../widgets/layout/reduced-motion.ts'
import { acknowledgement, Flights, type Particle, unpartitioned } from './flights.ts'
import { type SceneLayout, sceneWidth } from './scene-layout.ts'
import styles from './producer-lab.module.css'

/** Animates records and requests over the scene. Requests no frames while nothing is moving. */
export function FlightsCanvas(props: {
  readonly item: ProducerLabItem | undefined
  readonly layout: SceneLayout
  readonly isDimmed: boolean
  readonly inFlightMax: number
}) {
  const canvas = useRef<HTMLCanvasElement>(null)
  const flights = useRef(new Flights())
  const latest = useLatestValue(props)
  const draw = useRef<() => void>(() => undefined)

  useEffect(() => {
    let frame = 0
    const step = () => {
      frame = 0
      if (canvas.current === null) return
      drawParticles(canvas.current, flights.current.particles(latest.current.layout, performance.now()))
      if (!flights.current.isEmpty()) frame = requestAnimationFrame(step)
    }
    draw.current = () => {
      if (frame === 0) frame = requestAnimationFrame(step)
    }
    return () => cancelAnimationFrame(frame)
  }, [latest])

  const { item } = props
  useEffect(() => {
    if (item === undefined || prefersReducedMotion()) return
    flights.current.add(item, performance.now(), latest.current.inFlightMax)
    draw.current()
  }, [item, latest])

  return <canvas ref={canvas} className={styles.flights} data-dimmed={props.isDimmed} aria-hidden />
}

const recordRadius = 5
const batchSize = { width: 7, height: 16 }

function drawParticles(canvas: HTMLCanvasElement, particles: readonly Particle[]): void {
  const context = canvas.getContext('2d')
  if (context === null) return
  const { clientWidth, clientHeight } = canvas
  const density = devicePixelRatio
  const width = Math.round(clientWidth * density)
  const height = Math.round(clientHeight * density)
  if (canvas.width !== width || canvas.height !== height) Object.assign(canvas, { width, height })
  const scale = width / sceneWidth
  context.setTransform(scale, 0, 0, scale, 0, 0)
  context.clearRect(0, 0, sceneWidth, height / Math.max(scale, 0.01))
  const colours = getComputedStyle(canvas)
  for (const { x, y, partition, shape } of particles) {
    context.fillStyle = colours.getPropertyValue(colourOf(partition))
    context.beginPath()
    if (shape === 'record') context.arc(x, y, recordRadius, 0, 2 * Math.PI)
    else context.roundRect(x - batchSize.width / 2, y - batchSize.height / 2, batchSize.width, batchSize.height, 2)
    context.fill()
  }
}

const colourOf = (partition: number): string =>
  partition === unpartitioned ? '--text' : partition === acknowledgement ? '--good' : `--p${partition % 6}`
