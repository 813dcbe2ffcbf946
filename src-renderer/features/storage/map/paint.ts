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
  const density = devicePixelRatio
  const width = Math.round(widthPx * density)
  const height = Math.round(heightPx * density)
  if (canvas.width !== width || canvas.height !== height) Object.assign(canvas, { width, height })
  context.setTransform(density, 0, 0, density, 0, 0)
  context.clearRect(0, 0, widthPx, heightPx)
  const style = getComputedStyle(canvas)
  const known = new Map<string, string>()
  const colour = (name: string): string => {
    const value = known.get(name) ?? style.getPropertyValue(`--${name}`).trim()
    known.set(name, value)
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
  const hatch = hatches[tone]
  if (hatch !== undefined) drawHatch(context, box, colour(hatch))
}

/** The hatch color for each tone. Hatching marks data that consumers don't receive, or soon won't. */
const hatches: Readonly<Record<string, string>> = { deletable: 'tone-due', damaged: 'bad', aborted: 'tone-transactional' }

export const isHatched = (tone: string): boolean => tone in hatches

/** Draws diagonal lines, so that color is not the only distinction. */
function drawHatch(context: CanvasRenderingContext2D, { x, y, width, height }: Box, colour: string): void {
  context.save()
  context.clip()
  context.strokeStyle = colour
  context.lineWidth = 1.5
  context.beginPath()
  const firstX = Math.max(x, 0) - height
  for (let at = firstX - (firstX % 7); at < Math.min(x + width, context.canvas.width); at += 7) {
    context.moveTo(at, y + height)
    context.lineTo(at + height, y)
  }
  context.stroke()
  context.restore()
}

export function drawOutline({ context, colour }: Paint, { x, y, width, height }: Box, name: string, lineWidth = 1.5): void {
  context.strokeStyle = colour(name)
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
  const shown = fittingText(text, width, part => context.measureText(part).width)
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
export function drawFirstThatFits(paint: Paint, texts: readonly string[], room: Omit<Box, 'height'>, style: TextStyle): void {
  const { context, colour } = paint
  const { sizePx = 11, mono = false } = style
  context.font = `${sizePx}px ${colour(mono ? 'font-mono' : 'font-ui')}`
  const fitting = texts.find(text => context.measureText(text).width <= room.width)
  if (fitting !== undefined) drawText(paint, fitting, room, style)
}

const charactersMin = 3

function fittingText(text: string, widthPx: number, widthOf: (text: string) => number): string {
  const whole = widthOf(text)
  if (whole <= widthPx) return text
  const count = Math.floor((text.length * widthPx) / whole) - 1
  return count < charactersMin ? '' : `${text.slice(0, count)}…`
}
