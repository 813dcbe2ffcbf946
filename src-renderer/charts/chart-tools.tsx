import type { RefObject } from 'react'
import { Camera, Undo2 } from 'lucide-react'
import { useTimeZone } from '../preferences/use-appearance.ts'
import { Button, IconButton } from '../widgets/controls/button.tsx'
import { Segmented } from '../widgets/controls/segmented.tsx'
import { formatTime } from '../widgets/display/time.ts'
import { toast } from '../widgets/dialogs/toasts.ts'
import { chartSpans, type ShownRange } from './shown-range.ts'
import type { ChartSeries } from './series.ts'
import styles from './charts.module.css'

const words = {
  range: 'Chart range',
  back: 'Back to now',
  backHint: 'Return to the present (or double-click the chart)',
  picture: 'Copy as image',
  copied: 'Chart copied as an image',
  notCopied: 'Could not copy the chart',
} as const

/** Chooses the period of all charts, and resets the zoom. */
export function RangeTools({ spanMs, setSpan, zoom, setZoom }: ShownRange) {
  return (
    <>
      {zoom !== null && (
        <Button aria-label={words.back} title={words.backHint} onClick={() => setZoom(null)}>
          <Undo2 aria-hidden />
          <span className={styles.wideOnly}>{words.back}</span>
        </Button>
      )}
      <Segmented
        label={words.range}
        value={zoom === null ? chartSpans.findLast(({ ms }) => ms <= spanMs)?.id : undefined}
        options={chartSpans.map(({ id, label }) => ({ value: id, label }))}
        onChange={setSpan}
      />
    </>
  )
}

interface PictureButtonProps extends PictureText {
  readonly box: RefObject<HTMLElement | null>
  readonly zoom: ShownRange['zoom']
}

/** Copies all charts in `box`, for an incident report. */
export function PictureButton({ box, zoom, title, lines }: PictureButtonProps) {
  const timeZone = useTimeZone()
  // Put the date into the title, because the axis shows only times of day.
  const copy = () => {
    const day = formatTime(zoom?.toMs ?? Date.now(), timeZone).slice(0, 10)
    void copyPicture(box.current, { title: `${title}, ${day} (${timeZone})`, lines })
  }
  return (
    <IconButton label={words.picture} onClick={copy}>
      <Camera aria-hidden />
    </IconButton>
  )
}

async function copyPicture(box: HTMLElement | null, text: PictureText): Promise<void> {
  if (box === null) return
  try {
    // Pass the promise without awaiting it, because a click grants clipboard access only briefly.
    await navigator.clipboard.write([new ClipboardItem({ 'image/png': chartPicture(box, text) })])
    toast({ level: 'info', title: words.copied, detail: '' })
  } catch (error) {
    toast({ level: 'error', title: words.notCopied, detail: (error as Error).message })
  }
}

/** CSS properties that must be inlined, because the exported SVG has no style sheets. */
const styleNames = [
  'fill',
  'fill-opacity',
  'stroke',
  'stroke-width',
  'stroke-linejoin',
  'opacity',
  'font-size',
  'font-family',
  'text-anchor',
] as const
const edgePx = 16
const titlePx = 48
const gapPx = 8
const pixelRatio = 2

interface PictureText {
  readonly title: string
  readonly lines: readonly Pick<ChartSeries, 'name' | 'colour'>[]
}

/** Renders all charts in `box` as one PNG image, with a title and a legend. */
async function chartPicture(box: HTMLElement, { title, lines }: PictureText): Promise<Blob> {
  const charts = [...box.querySelectorAll<SVGSVGElement>('svg.recharts-surface')].filter(
    chart => chart.parentElement?.closest('svg') === null,
  )
  const sizes = charts.map(chart => chart.getBoundingClientRect())
  const width = Math.max(300, ...sizes.map(size => size.width)) + 2 * edgePx
  const height = sizes.reduce((sum, size) => sum + size.height + gapPx, titlePx + 2 * edgePx)
  const canvas = Object.assign(document.createElement('canvas'), { width: width * pixelRatio, height: height * pixelRatio })
  const context = canvas.getContext('2d') as CanvasRenderingContext2D
  const style = getComputedStyle(box)
  const colour = (token: string) => style.getPropertyValue(/var\((.+)\)/.exec(token)?.[1] ?? token) || token
  context.scale(pixelRatio, pixelRatio)
  context.fillStyle = colour('--panel')
  context.fillRect(0, 0, width, height)
  drawText(context, { title, lines }, colour)
  let y = edgePx + titlePx
  for (const [at, chart] of charts.entries()) {
    context.drawImage(await imageOf(chart), edgePx, y)
    y += (sizes[at]?.height ?? 0) + gapPx
  }
  return await new Promise((resolve, reject) =>
    canvas.toBlob(blob => (blob === null ? reject(new Error('the image is too large')) : resolve(blob)), 'image/png'),
  )
}

function drawText(context: CanvasRenderingContext2D, { title, lines }: PictureText, colour: (token: string) => string): void {
  context.textBaseline = 'top'
  context.fillStyle = colour('--text')
  context.font = '600 15px sans-serif'
  context.fillText(title, edgePx, edgePx)
  context.font = '12px sans-serif'
  let x = edgePx
  for (const line of lines) {
    context.fillStyle = colour(line.colour)
    context.fillRect(x, edgePx + 31, 12, 3)
    context.fillStyle = colour('--muted')
    context.fillText(line.name, x + 18, edgePx + 26)
    x += 18 + context.measureText(line.name).width + edgePx
  }
}

async function imageOf(chart: SVGSVGElement): Promise<HTMLImageElement> {
  const copy = chart.cloneNode(true) as SVGSVGElement
  const originals = [chart, ...chart.querySelectorAll('*')]
  for (const [at, element] of [copy, ...copy.querySelectorAll<SVGElement>('*')].entries()) {
    const style = getComputedStyle(originals[at] as Element)
    for (const name of styleNames) element.style.setProperty(name, style.getPropertyValue(name))
  }
  removeNames(copy)
  const image = new Image()
  image.src = `data:image/svg+xml;charset=utf-8,${encodeURIComponent(new XMLSerializer().serializeToString(copy))}`
  await image.decode()
  return image
}

/** Strips accessible names: they can contain characters that XML forbids, and are invisible in an image anyway. */
function removeNames(copy: SVGSVGElement): void {
  for (const element of [copy, ...copy.querySelectorAll('*')])
    for (const name of ['aria-label', 'data-line']) element.removeAttribute(name)
  for (const text of copy.querySelectorAll('title, desc')) text.remove()
}
