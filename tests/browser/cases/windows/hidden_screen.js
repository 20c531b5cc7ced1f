// Emulates a browser that hides the screen, in this page and in all windows that descend from it. `args` is "brave", or
// "firefox" for `privacy.resistFingerprinting`. Each window's place on a desktop of 1920 × 1080 is in `emulatedPlace`.
//
// Brave reports a position near 0, an outer size near the inner one, and a standard screen. It counts `left` and `top` from
// the opener, and `moveTo` from the window itself. Firefox reports the viewport as the screen and as the window, and keeps
// `moveTo` within that screen.
const isBrave = args === "brave";
const noise = isBrave ? 5 : 0;

const emulate = (target, place) => {
  const moveTo = (left, top) => {
    place.left = Math.max(0, Math.min(left, 1920 - place.width));
    place.top = Math.max(0, Math.min(top, 1080 - place.height));
  };
  moveTo(place.left, place.top);
  const figures = {
    innerWidth: () => place.width,
    innerHeight: () => place.height,
    outerWidth: () => place.width + noise,
    outerHeight: () => place.height + noise,
    screenX: () => noise,
    screenY: () => noise,
    screen: () => ({
      availLeft: 0,
      availTop: 0,
      availWidth: isBrave ? 1920 : place.width,
      availHeight: isBrave ? 1080 : place.height,
    }),
  };
  for (const [name, get] of Object.entries(figures)) Object.defineProperty(target, name, { get });
  if (isBrave) target.navigator.brave = {};
  target.emulatedPlace = place;
  target.resizeTo = (width, height) => Object.assign(place, { width, height });
  target.moveTo = (left, top) => (isBrave ? moveTo(place.left + left - noise, place.top + top - noise) : moveTo(0, 0));

  const open = target.open.bind(target);
  target.open = (url, name, features) => {
    const feature = (key) => Number(new URLSearchParams(features.replaceAll(",", "&")).get(key));
    const origin = isBrave ? place : { left: 0, top: 0 };
    // The page that loads in a new window keeps that window's global object.
    const opened = open(url, name, features);
    emulate(opened, {
      left: origin.left + feature("left"),
      top: origin.top + feature("top"),
      width: feature("width"),
      height: feature("height"),
    });
    return opened;
  };
};

emulate(window, { left: 200, top: 60, width: 1700, height: 900 });
