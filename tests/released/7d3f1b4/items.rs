// Made by ../list_items.rs.
{
}
