import { createRoot } from 'react-dom/client'
import { flushSync } from 'react-dom'
import type { ChartSeries } from '../../../src-renderer/charts/series.ts'
import { TimeChart } from '../../../src-renderer/charts/time-chart.tsx'

const [lineCount, sampleCount, stepMs] = [8, 900, 1_000]
const startMs = Date.UTC(2026, 0, 1)
const lines: readonly ChartSeries[] = Array.from({ length: lineCount }, (_, line) => ({
  id: String(line),
  name: `Partition ${line}`,
  colour: `var(--p${line})`,
  isArea: line === 0,
  points: Array.from({ length: sampleCount * 2 }, (_point, at) => ({
    atMs: startMs + at * stepMs,
    value: Math.round(500 + 400 * Math.sin(at / 40 + line) + 60 * Math.sin(at * 1.7 + line)),
  })),
}))
const format = (value: number): string => String(value)

/** Draws a live lag chart: 8 lines and 15 minutes, moved on by a second with each call. */
function drawLive(): (step: number) => void {
  const box = document.createElement('div')
  box.style.width = '1100px'
  document.body.append(box)
  const root = createRoot(box)
  return step => {
    const range = { fromMs: startMs + step * stepMs, toMs: startMs + (step + sampleCount) * stepMs }
    // Each sample makes new lists, as in the UI.
    const series = lines.map(line => ({ ...line, points: line.points.slice(step, step + sampleCount) }))
    flushSync(() => root.render(<TimeChart label="Lag" series={series} range={range} formatValue={format} heightPx={320} />))
  }
}

Object.assign(globalThis, { drawLive })
