//! The panels that the bar opens. A panel covers a part of the page, and the map stays in view.

use model::label;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Panel {
    Measure,
    Settings,
    Inspect,
    Files,
    Etcd,
    Reset,
    Room,
    Glossary,
    About,
}

impl Panel {
    pub const ALL: [Self; 9] = [
        Self::Inspect,
        Self::Measure,
        Self::Settings,
        Self::Files,
        Self::Etcd,
        Self::Room,
        Self::Reset,
        Self::Glossary,
        Self::About,
    ];

    /// The id of its element.
    pub fn id(self) -> &'static str {
        self.words().0
    }

    pub fn title(self) -> &'static str {
        self.words().1
    }

    fn words(self) -> (&'static str, &'static str) {
        match self {
            Self::Measure => ("measure", label!(measure)),
            Self::Settings => ("settings", label!(settings)),
            Self::Inspect => ("inspect", label!(inspect)),
            Self::Files => ("files", label!(files)),
            Self::Etcd => ("machines", label!(etcd)),
            Self::Reset => ("reset", "Delete everything"),
            Self::Room => ("room", "Room"),
            Self::Glossary => ("glossary", "Glossary"),
            Self::About => ("about", "About and licences"),
        }
    }

    /// Where the manual describes it.
    pub fn chapter(self) -> Option<&'static str> {
        Some(match self {
            Self::Measure => "manual/measure.html",
            Self::Settings => "manual/page.html#find-your-way-around",
            Self::Inspect => "manual/page.html#find-your-way-around",
            Self::Files => "manual/page.html#share-your-results",
            Self::Etcd => "manual/etcd.html",
            Self::Reset => "manual/page.html#delete-everything",
            Self::Room => "manual/room.html",
            Self::Glossary | Self::About => return None,
        })
    }

    /// Whether it takes the place of the logs. The others cover the side column.
    pub fn is_below_map(self) -> bool {
        matches!(
            self,
            Self::Measure | Self::Inspect | Self::Etcd | Self::Room
        )
    }

    /// Whether it is about the live cluster even while a saved run is shown.
    pub fn is_live(self) -> bool {
        matches!(
            self,
            Self::Measure | Self::Settings | Self::Etcd | Self::Reset | Self::Room
        )
    }
}
