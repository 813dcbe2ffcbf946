// Drawing primitives for the storage map, the canvas that shows a partition's segments and batches as boxes. A tone names the kind of data
// in a box, such as `active` or `aborted`, and selects its color from the theme.

/** A canvas context, with access to the current theme's colors and fonts. */
export interface Paint {
  readonly context: CanvasRenderingContext2D
  readonly widthPx: number
  readonly heightPx: number
  /** Returns the value of any CSS variable of the theme: a color such as `tone-active`, but also a font such as `font-mono`. */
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
/** A box up to this width is too narrow for fully rounded corners. */
const narrowBoxMaxPx = 8

/** Fills a box with the color of its tone, and hatches it if the tone calls for that. */
export function drawBox({ context, colour }: Paint, box: Box, tone: string): void {
  const { x, y, width, height } = box
  context.fillStyle = colour(`tone-${tone}`)
  context.beginPath()
  context.roundRect(x, y, width, height, width > narrowBoxMaxPx ? radiusPx : Math.min(1, width / 3))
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
  // A box may reach beyond the canvas, and needs no lines there.
  const leftX = Math.max(x, 0)
  const rightX = Math.min(x + width, context.canvas.width)
  // Each line rises at 45 degrees from the bottom edge. To cover the top left corner, the first one begins `height` further left.
  const firstX = leftX - height
  const firstXOnGrid = firstX - (firstX % hatchSpacingPx)
  for (let bottomX = firstXOnGrid; bottomX < rightX; bottomX += hatchSpacingPx) {
    context.moveTo(bottomX, y + height)
    context.lineTo(bottomX + height, y)
  }
  context.stroke()
  context.restore()
}

export function drawOutline({ context, colour }: Paint, { x, y, width, height }: Box, colourName: string, lineWidth = 1.5): void {
  context.strokeStyle = colour(colourName)
  context.lineWidth = lineWidth
  context.beginPath()
  // A stroke is centered on its path, so the path is inset to keep the outline inside the box.
  const inset = lineWidth / 2
  context.roundRect(
    x + inset,
    y + inset,
    Math.max(1, width - lineWidth),
    height - lineWidth,
    width > narrowBoxMaxPx ? radiusPx : 1,
  )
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

const defaultFontSizePx = 11
const backgroundPaddingPx = 3
/** For each alignment, where the text is anchored within the available width: 0 is the left edge, and 1 the right. */
const anchorShares = { start: 0, center: 0.5, end: 1 }

function applyFont({ context, colour: readCssVariable }: Paint, { sizePx = defaultFontSizePx, mono = false }: TextStyle): void {
  context.font = `${sizePx}px ${readCssVariable(mono ? 'font-mono' : 'font-ui')}`
}

/** Draws one line of text, centered vertically on `y`. It is truncated to fit `width`. If hardly any of it fits, nothing is drawn. */
export function drawText(paint: Paint, text: string, { x, y, width }: Omit<Box, 'height'>, style: TextStyle): void {
  const { context, colour } = paint
  const { sizePx = defaultFontSizePx, align = 'start' } = style
  applyFont(paint, style)
  const shown = truncateToFit(text, width, part => context.measureText(part).width)
  if (shown === '') return
  if (style.background !== undefined) {
    context.fillStyle = colour(style.background)
    const backgroundWidthPx = context.measureText(shown).width + 2 * backgroundPaddingPx
    context.fillRect(x - backgroundPaddingPx, y - sizePx, backgroundWidthPx, sizePx * 2)
  }
  context.fillStyle = colour(style.colour)
  context.textAlign = align
  context.textBaseline = 'middle'
  context.fillText(shown, x + width * anchorShares[align], y)
}

/** Draws the first of these texts that fits. It never truncates, because a truncated number is a wrong number. */
export function drawFirstThatFits(paint: Paint, texts: readonly string[], box: Omit<Box, 'height'>, style: TextStyle): void {
  applyFont(paint, style)
  const fitting = texts.find(text => paint.context.measureText(text).width <= box.width)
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
