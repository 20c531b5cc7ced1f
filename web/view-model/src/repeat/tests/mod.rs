mod capture;
mod comparing;
mod editing;
