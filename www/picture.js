// Copies views of the page into an SVG file. It knows nothing about Raft: it reads the boxes, texts and shapes that the
// browser has laid out, so a file can't disagree with the screen. The file has no HTML in it, which programs for slides
// can't draw. save.rs loads this script when somebody saves a picture.
(() => {
  /** @typedef {{ group: SVGElement, width: number, height: number, ms: number }} Frame */
  /** @typedef {{ x: number, y: number, width: number, height: number }} Box */

  /** Controls, and what only screen readers get. */
  const LEFT_OUT = "button:not(.in-flight *), form, select, label, .told, .unseen, .overview, .heartbeats";
  const FONT = ["font-family", "font-size", "font-style", "font-weight", "letter-spacing"];
  const PAINT = ["fill", "stroke", "stroke-width", "stroke-dasharray", "stroke-linecap", "stroke-linejoin", "opacity"];
  const SHAPE = ["d", "points", "x", "y", "dx", "dy", "x1", "y1", "x2", "y2", "cx", "cy", "r", "rx", "width", "height", "pathLength"];
  /** The room around the views, and the size of a caption's letters and lines, in pixels. */
  const MARGIN = 12;
  const CAPTION = { size: 15, line: 20 };

  const ruler = /** @type {CanvasRenderingContext2D} */ (document.createElement("canvas").getContext("2d"));
  let clips = 0;

  /**
   * @param {Element | null} parent
   * @param {string} name
   * @param {Record<string, string | number>} attributes
   */
  function add(parent, name, attributes = {}, text = "") {
    const element = document.createElementNS("http://www.w3.org/2000/svg", name);
    for (const [key, value] of Object.entries(attributes)) {
      if (typeof value === "number") element.setAttribute(key, String(Math.round(value * 100) / 100));
      else if (key === "fill" || key === "stroke") setColor(element, key, value);
      else element.setAttribute(key, value);
    }
    // XML doesn't allow these characters.
    element.textContent = text.replace(/[\p{Cc}\p{Cs}\ufffe\uffff]/gu, "\ufffd");
    parent?.append(element);
    return element;
  }

  /**
   * Other programs know neither `rgba()` nor `color()`.
   * @param {Element} element
   * @param {string} name
   * @param {string} color
   */
  function setColor(element, name, color) {
    const numbers = color.match(/[\d.]+/g)?.map(Number);
    if (!numbers) return element.setAttribute(name, color);
    const scale = color.startsWith("color(") ? 255 : 1;
    element.setAttribute(name, `rgb(${numbers.slice(0, 3).map((part) => Math.round(part * scale))})`);
    if (numbers.length > 3) element.setAttribute(`${name}-opacity`, String(numbers[3]));
  }

  /** @type {(style: CSSStyleDeclaration, names: string[]) => Record<string, string>} */
  const pick = (style, names) => Object.fromEntries(names.map((name) => [name, style.getPropertyValue(name)]));

  /** @type {(box: Box, by: number) => Box} */
  const grown = ({ x, y, width, height }, by) => ({ x: x - by, y: y - by, width: Math.max(0, width + 2 * by), height: Math.max(0, height + 2 * by) });

  /** @type {(parent: Element, shape: string, attributes: Record<string, string | number>) => SVGElement} */
  function clipped(parent, shape, attributes) {
    const id = `clip-${++clips}`;
    add(add(parent, "clipPath", { id }), shape, attributes);
    return add(parent, "g", { "clip-path": `url(#${id})` });
  }

  /**
   * Copies a background, a sharp shadow and a border.
   * @param {Element} parent
   * @param {Box} box
   * @param {CSSStyleDeclaration} style
   */
  function copyBox(parent, box, style) {
    const rx = Math.min(parseFloat(style.borderTopLeftRadius) || parseFloat(style.borderBottomLeftRadius), box.height / 2);
    if (style.clipPath.startsWith("polygon")) {
      const percents = style.clipPath.match(/[\d.]+/g)?.map(Number) ?? [];
      const points = percents.map((percent, n) => (n % 2 ? box.y + (box.height * percent) / 100 : box.x + (box.width * percent) / 100));
      add(parent, "polygon", { points: points.join(" "), fill: style.backgroundColor });
      return;
    }
    const inset = style.backgroundClip === "padding-box" ? parseFloat(style.borderLeftWidth) : 0;
    const filled = { ...box, x: box.x + inset, width: Math.max(0, box.width - 2 * inset), fill: style.backgroundColor };
    if (style.backgroundColor !== "rgba(0, 0, 0, 0)") {
      add(parent, "rect", { ...filled, rx });
      // Only the upper corners of a role's band and of a tab are round.
      if (rx && !parseFloat(style.borderBottomLeftRadius)) add(parent, "rect", { ...filled, y: box.y + rx, height: box.height - rx });
    }
    const shadow = /^(.+\)) 0px (\S+)px 0px (\S+)px( inset)?$/.exec(style.boxShadow);
    if (shadow) {
      const [color, down, spread, isInset] = [shadow[1], Number(shadow[2]), Number(shadow[3]), shadow[4]];
      const strip = { ...box, y: down > 0 ? box.y : box.y + box.height + down, height: Math.abs(down) };
      if (isInset) add(clipped(parent, "rect", { ...box, rx }), "rect", { ...strip, fill: color });
      else add(parent, "rect", { ...grown(box, spread / 2), rx, fill: "none", stroke: color, "stroke-width": spread });
    }
    const width = parseFloat(style.borderLeftWidth);
    if (!width) return;
    const stroke = { stroke: style.borderLeftColor, "stroke-width": width, "stroke-dasharray": style.borderLeftStyle === "solid" ? "none" : "3 2" };
    const sides = `M${box.x + width / 2} ${box.y}v${box.height}m${box.width - width} 0v${-box.height}`;
    if (parseFloat(style.borderBottomWidth)) add(parent, "rect", { ...grown(box, -width / 2), rx, fill: "none", ...stroke });
    else add(parent, "path", { d: sides, ...stroke });
  }

  /**
   * Copies one line of text. `box` and `style` are those of its element.
   * @param {Element} parent
   * @param {Text} node
   * @param {Box} box
   * @param {CSSStyleDeclaration} style
   */
  function copyText(parent, node, box, style) {
    const range = new Range();
    range.selectNode(node);
    const { x, y, width, height } = range.getBoundingClientRect();
    if (!width || !node.data.trim()) return;
    ruler.font = `${style.fontStyle} ${style.fontWeight} ${style.fontSize} ${style.fontFamily}`;
    let text = node.data;
    if (style.textOverflow === "ellipsis" && width > box.width + 0.5) {
      const letters = [...text];
      while (letters.pop() && ruler.measureText(text).width > box.width) text = `${letters.join("")}…`;
    }
    const { fontBoundingBoxAscent: ascent, fontBoundingBoxDescent: descent } = ruler.measureText(text);
    const look = { ...pick(style, FONT), fill: style.color, "text-decoration": style.textDecorationLine };
    add(parent, "text", { x, y: y + (height + ascent - descent) / 2, ...look }, text.replace(/^ /, "\u00a0"));
  }

  /**
   * Copies a shape or a text of an SVG in the page.
   * @param {Element} parent
   * @param {SVGGraphicsElement} element
   * @param {CSSStyleDeclaration} style
   */
  function copyShape(parent, element, style) {
    const { a, b, c, d, e, f } = element.getScreenCTM() ?? new DOMMatrix();
    const attributes = pick(style, PAINT);
    attributes.transform = `matrix(${[a, b, c, d, e, f].map((number) => Number(number.toFixed(3)))})`;
    for (const { name, value } of Array.from(element.attributes)) if (SHAPE.includes(name)) attributes[name] = value;
    if (!(element instanceof SVGTextElement)) return void add(parent, element.localName, attributes);
    const words = Array.from(element.childNodes, (child) => (child instanceof SVGTitleElement ? "" : child.textContent)).join("");
    Object.assign(attributes, pick(style, [...FONT, "text-anchor"]));
    // The outline is a text of its own, because not all programs know `paint-order`.
    if (style.stroke !== "none") add(parent, "text", { ...attributes, fill: "none", "aria-hidden": "true" }, words);
    add(parent, "text", { ...attributes, stroke: "none" }, words);
  }

  /** @type {(parent: Element, element: Element) => void} */
  function copy(parent, element) {
    const style = getComputedStyle(element);
    const isHidden = style.display === "none" || style.visibility === "hidden" || style.clipPath === "inset(50%)";
    if (isHidden || element.matches(LEFT_OUT)) return;
    if (element instanceof SVGGeometryElement || element instanceof SVGTextElement) return copyShape(parent, element, style);
    const box = grown(element.getBoundingClientRect(), 0);
    let group = style.opacity === "1" ? parent : add(parent, "g", { opacity: style.opacity });
    if (element instanceof HTMLElement) copyBox(group, box, style);
    if (style.overflowX !== "visible") group = clipped(group, "rect", box);
    for (const child of Array.from(element.childNodes)) {
      if (child instanceof Element) copy(group, child);
      else if (child instanceof Text) copyText(group, child, box, style);
    }
  }

  /** @type {(text: string, width: number) => string[]} */
  function lines(text, width) {
    /** @type {string[]} */
    const all = [];
    for (const word of text.split(" ").filter(Boolean)) {
      const fits = all.length && ruler.measureText(`${all.at(-1)} ${word}`).width <= width;
      all.push(fits ? `${all.pop()} ${word}` : word);
    }
    return all;
  }

  /**
   * Copies the visible views that match `selector`, with a caption below them. An animation shows the frame for `ms`.
   * @type {(selector: string, caption: string, ms: number) => Promise<Frame>}
   */
  async function frame(selector, caption, ms) {
    // Views are drawn in the next frame. Those whose size has changed are drawn again in the one after it.
    for (let frames = 0; frames < 3; frames++) await new Promise(requestAnimationFrame);
    const views = Array.from(document.querySelectorAll(selector)).filter((view) => view.clientWidth);
    for (const view of views) for (const animation of view.getAnimations({ subtree: true })) animation.finish();
    const boxes = views.map((view) => view.getBoundingClientRect());
    const [left, top] = [Math.min(...boxes.map((box) => box.left)), Math.min(...boxes.map((box) => box.top))];
    const width = Math.max(...boxes.map((box) => box.right)) - left;
    let bottom = Math.max(...boxes.map((box) => box.bottom));
    const group = add(null, "g", { transform: `translate(${MARGIN - left} ${MARGIN - top})` });
    for (const view of views) copy(group, view);

    const { color, fontFamily } = getComputedStyle(document.body);
    ruler.font = `${CAPTION.size}px ${fontFamily}`;
    const look = { fill: color, "font-family": fontFamily, "font-size": CAPTION.size, "text-anchor": "middle" };
    for (const line of lines(caption, width)) add(group, "text", { x: left + width / 2, y: (bottom += CAPTION.line), ...look }, line);
    return { group, width: Math.ceil(width) + 2 * MARGIN, height: Math.ceil(bottom - top) + 2 * MARGIN, ms };
  }

  /**
   * The text of the file. Several frames follow each other, again and again. Programs without animations show the first.
   * @param {Frame[]} frames
   */
  function file(frames) {
    const [width, height] = [Math.max(...frames.map(({ width }) => width)), Math.max(...frames.map(({ height }) => height))];
    const svg = add(null, "svg", { viewBox: `0 0 ${width} ${height}`, width, height });
    add(svg, "rect", { width, height, fill: getComputedStyle(document.documentElement).backgroundColor });
    const wholeMs = frames.reduce((sum, { ms }) => sum + ms, 0);
    let beginMs = 0;
    for (const { group, ms } of frames) {
      svg.append(group);
      if (frames.length === 1) break;
      if (beginMs) group.setAttribute("visibility", "hidden");
      const timing = { keyTimes: `0;${beginMs / wholeMs};${(beginMs + ms) / wholeMs}`, dur: `${wholeMs}ms`, repeatCount: "indefinite" };
      add(group, "animate", { attributeName: "visibility", values: "hidden;visible;hidden", calcMode: "discrete", ...timing });
      beginMs += ms;
    }
    return new XMLSerializer().serializeToString(svg);
  }

  /**
   * Draws the text of an SVG file at twice its size, so that it stays sharp on a slide.
   * @type {(svg: string) => Promise<Blob | null>}
   */
  async function png(svg) {
    const image = new Image();
    // The page's content security policy allows no image from a blob.
    image.src = `data:image/svg+xml,${encodeURIComponent(svg)}`;
    await image.decode();
    const canvas = Object.assign(document.createElement("canvas"), { width: 2 * image.width, height: 2 * image.height });
    canvas.getContext("2d")?.drawImage(image, 0, 0, canvas.width, canvas.height);
    return new Promise((done) => canvas.toBlob(done));
  }

  Object.assign(globalThis, { tabraftPicture: { frame, file, png } });
})();
