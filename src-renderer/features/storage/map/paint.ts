// Drawing primitives for the storage map, the canvas that shows a partition's segments and batches as boxes. A tone names the kind of data
// in a box, such as `active` or `aborted`, and selects its color from the theme.
/** A canvas context, with access to the current theme's colors and fonts. */
export interface Paint {
  readonly context: CanvasRenderingContext2D
  readonly widthPx: number
  readonly heightPx: number
  /** Returns the value of a CSS variable, such as `text` or `tone-active`. */
  readonly colour: (name: string) => string
}

/** Clears the canvas and resizes it to its on-screen size. Returns undefined while it is hidden. */
export function prepareCanvas(canvas: HTMLCanvasElement | null): Paint | undefined {
  const context = canvas?.getContext('2d')
  if (!canvas || !context || canvas.clientWidth === 0) return undefined
  const { clientWidth: widthPx, clientHeight: heightPx } = canvas
  const pixelRatio = devicePixelRatio
  const width = Math.round(widthPx * pixelRatio)
  const height = Math.round(heightPx * pixelRatio)
  if (canvas.width !== width || canvas.height !== height) Object.assign(canvas, { width, height })
  context.setTransform(pixelRatio, 0, 0, pixelRatio, 0, 0)
  context.clearRect(0, 0, widthPx, heightPx)
  const style = getComputedStyle(canvas)
  const valuesByName = new Map<string, string>()
  const colour = (name: string): string => {
    const value = valuesByName.get(name) ?? style.getPropertyValue(`--${name}`).trim()
    valuesByName.set(name, value)
    return value
  }
  return { context, widthPx, heightPx, colour }
}

export interface Box {
  readonly x: number
  readonly y: number
  readonly width: number
  readonly height: number
}

const radiusPx = 4

/** Draws part of a file in the color of its kind. Very narrow parts get no rounded corners. */
export function drawBox({ context, colour }: Paint, box: Box, tone: string): void {
  const { x, y, width, height } = box
  context.fillStyle = colour(`tone-${tone}`)
  context.beginPath()
  context.roundRect(x, y, width, height, width > 8 ? radiusPx : Math.min(1, width / 3))
  context.fill()
  const hatchColour = hatchColours[tone]
  if (hatchColour !== undefined) drawHatch(context, box, colour(hatchColour))
}

/** The hatch color for each tone. Hatching marks data that consumers don't receive, or soon won't. */
const hatchColours: Readonly<Record<string, string>> = { deletable: 'tone-due', damaged: 'bad', aborted: 'tone-transactional' }

export const isHatched = (tone: string): boolean => tone in hatchColours

const hatchSpacingPx = 7

/** Draws diagonal lines within the current path, so that color is not the only distinction. */
function drawHatch(context: CanvasRenderingContext2D, { x, y, width, height }: Box, colour: string): void {
  context.save()
  context.clip()
  context.strokeStyle = colour
  context.lineWidth = 1.5
  context.beginPath()
  const firstX = Math.max(x, 0) - height
  for (let at = firstX - (firstX % hatchSpacingPx); at < Math.min(x + width, context.canvas.width); at += hatchSpacingPx) {
    context.moveTo(at, y + height)
    context.lineTo(at + height, y)
  }
  context.stroke()
  context.restore()
}

export function drawOutline({ context, colour }: Paint, { x, y, width, height }: Box, colourName: string, lineWidth = 1.5): void {
  context.strokeStyle = colour(colourName)
  context.lineWidth = lineWidth
  context.beginPath()
  const inset = lineWidth / 2
  context.roundRect(x + inset, y + inset, Math.max(1, width - lineWidth), height - lineWidth, width > 8 ? radiusPx : 1)
  context.stroke()
}

export interface TextStyle {
  readonly colour: string
  readonly sizePx?: number
  readonly mono?: boolean
  readonly align?: 'start' | 'center' | 'end'
  /** A background color that covers any lines behind the text. */
  readonly background?: string
}

/** Draws one line of text, truncating it if it does not fit. If hardly any of it fits, draws nothing. */
export function drawText(paint: Paint, text: string, { x, y, width }: Omit<Box, 'height'>, style: TextStyle): void {
  const { context, colour } = paint
  const { sizePx = 11, mono = false, align = 'start' } = style
  context.font = `${sizePx}px ${colour(mono ? 'font-mono' : 'font-ui')}`
  const shown = truncateToFit(text, width, part => context.measureText(part).width)
  if (shown === '') return
  if (style.background !== undefined) {
    context.fillStyle = colour(style.background)
    context.fillRect(x - 3, y - sizePx, context.measureText(shown).width + 6, sizePx * 2)
  }
  context.fillStyle = colour(style.colour)
  context.textAlign = align
  context.textBaseline = 'middle'
  context.fillText(shown, align === 'start' ? x : align === 'end' ? x + width : x + width / 2, y)
}

/** Draws the first of these texts that fits. It never truncates, because a truncated number is a wrong number. */
export function drawFirstThatFits(paint: Paint, texts: readonly string[], box: Omit<Box, 'height'>, style: TextStyle): void {
  const { context, colour } = paint
  const { sizePx = 11, mono = false } = style
  context.font = `${sizePx}px ${colour(mono ? 'font-mono' : 'font-ui')}`
  const fitting = texts.find(text => context.measureText(text).width <= box.width)
  if (fitting !== undefined) drawText(paint, fitting, box, style)
}

const charactersMin = 3

function truncateToFit(text: string, widthPx: number, widthOf: (text: string) => number): string {
  const fullWidthPx = widthOf(text)
  if (fullWidthPx <= widthPx) return text
  // Estimate how many characters fit, and leave room for the ellipsis.
  const count = Math.floor((text.length * widthPx) / fullWidthPx) - 1
  return count < charactersMin ? '' : `${text.slice(0, count)}…`
}
